package io.levee.faults.shared;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.Stream;

/**
 * What causes a takeover. A pause stops the owner and cuts off its host. A cut leaves the owner
 * running. The suffix is the step of the takeover at which the host returns.
 */
enum Fault {
  KILL,
  RESTART,
  PAUSE_BEFORE,
  PAUSE_EARLY,
  PAUSE_MIDDLE,
  PAUSE_LATE,
  PAUSE_AFTER,
  CUT_BEFORE,
  CUT_EARLY,
  CUT_MIDDLE,
  CUT_LATE,
  CUT_AFTER;

  /** Returns the fault with this name, or all steps of {@code pause} or {@code cut}. */
  static List<Fault> select(String name) {
    List<Fault> faults =
        Stream.of(values()).filter(fault -> (fault + "-").startsWith(name + "-")).toList();
    if (faults.isEmpty()) {
      throw new IllegalArgumentException(
          "--only needs pause, cut or one of %s, not '%s'".formatted(List.of(values()), name));
    }
    return faults;
  }

  /** Returns {@code count} faults. Each kind comes once before any is repeated. */
  static List<Fault> schedule(List<Fault> kinds, int count, Random random) {
    List<Fault> schedule = new ArrayList<>();
    while (schedule.size() < count) {
      List<Fault> cycle = new ArrayList<>(kinds);
      Collections.shuffle(cycle, random);
      schedule.addAll(cycle);
    }
    return List.copyOf(schedule.subList(0, count));
  }

  boolean pauses() {
    return name().startsWith("PAUSE");
  }

  /**
   * Returns after which of an opening's {@code changes} the new owner is held. The first and the
   * last few differ most from each other, so they are drawn more often.
   */
  int step(int changes, Random random) {
    double share = random.nextDouble();
    double position =
        switch (this) {
          case PAUSE_EARLY, CUT_EARLY -> share * share;
          case PAUSE_MIDDLE, CUT_MIDDLE -> 1 + share;
          case PAUSE_LATE, CUT_LATE -> 3 - share * share;
          default -> throw new IllegalStateException(this + " does not hold an opening");
        };
    return Math.max(1, (int) Math.ceil(position * changes / 3));
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
