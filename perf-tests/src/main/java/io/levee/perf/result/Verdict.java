package io.levee.perf.result;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The outcome of one goal in a run.
 *
 * @param name a short name, such as {@code store16}
 * @param about what is compared, for people
 * @param value the measured value, with its spread
 * @param unit {@code x} for a workload's ratio, and empty for its other metrics, whose names have
 *     the unit. A scenario names any unit
 * @param bound the required bound, such as {@code >= 2}; empty when there is none
 * @param held whether the required bound is met; true when there is none
 * @param why explains a missed goal; may be empty
 * @param goal the bound that is aimed for, written like {@code bound}; empty when there is none
 * @param goalMet whether the goal is met; true when there is none
 * @param title the label of its row in the table of results; empty when it has no row
 * @param reference the peer that a ratio is taken against; empty when there is none
 * @param medians the metric's median for each peer of the trial
 * @param errorPercent the standard error of a ratio; null if it has none, as with one round
 */
public record Verdict(
    String name,
    String about,
    Spread value,
    String unit,
    String bound,
    boolean held,
    String why,
    String goal,
    boolean goalMet,
    String title,
    String reference,
    Map<String, Double> medians,
    @JsonInclude(JsonInclude.Include.NON_NULL) Double errorPercent) {

  public Verdict {
    why = why == null ? "" : why;
    goal = goal == null ? "" : goal;
    goalMet = goalMet || goal.isEmpty();
    title = title == null ? "" : title;
    reference = reference == null ? "" : reference;
    medians =
        medians == null ? Map.of() : Collections.unmodifiableMap(new LinkedHashMap<>(medians));
  }

  /** A verdict without a goal or a row in the table of results. */
  public Verdict(
      String name,
      String about,
      Spread value,
      String unit,
      String bound,
      boolean held,
      String why) {
    this(name, about, value, unit, bound, held, why, null, true, null, null, null, null);
  }

  /** Whether it has a required bound or a goal. */
  @JsonIgnore
  public boolean isAsked() {
    return !bound.isEmpty() || !goal.isEmpty();
  }
}
