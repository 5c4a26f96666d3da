package io.levee.cli.transfer.format;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Counts what an export or import transferred, and collects its warnings. */
public final class Totals {

  /** What is counted. */
  public enum Unit {
    DESTINATIONS,
    MESSAGES,
    /** The delayed jobs of queues, which also count as {@link #MESSAGES}. */
    DELAYED_JOBS,
    SUBSCRIPTIONS,
    JOBS,
    ITEMS,
    DUPLICATES
  }

  private final Map<Unit, Long> counts = new EnumMap<>(Unit.class);
  private final List<String> warnings = new ArrayList<>();
  private boolean partial;

  public void add(Unit unit) {
    counts.merge(unit, 1L, Long::sum);
  }

  public long of(Unit unit) {
    return counts.getOrDefault(unit, 0L);
  }

  /** Notes that filters chose the messages. */
  public void markPartial() {
    partial = true;
  }

  public boolean isPartial() {
    return partial;
  }

  public void warn(String warning) {
    warnings.add(warning);
  }

  public List<String> warnings() {
    return List.copyOf(warnings);
  }
}
