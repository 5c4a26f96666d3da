package io.levee.perf.result;

import com.fasterxml.jackson.annotation.JsonIgnore;

/**
 * One thing that was asked of a run.
 *
 * @param name a short name, such as {@code store16}
 * @param about what is compared, for people
 * @param value what was found, with its spread
 * @param unit {@code x} for a ratio; else empty, for the name of a figure has its unit
 * @param bound what was asked, such as {@code >= 2}; empty when it is only told
 * @param held whether it is so; true when nothing was asked
 * @param why what is known of a goal that does not hold; empty when nothing is
 */
public record Verdict(
    String name, String about, Spread value, String unit, String bound, boolean held, String why) {

  public Verdict {
    why = why == null ? "" : why;
  }

  /** Whether it is a goal, and not only told. */
  @JsonIgnore
  public boolean isAsked() {
    return !bound.isEmpty();
  }
}
