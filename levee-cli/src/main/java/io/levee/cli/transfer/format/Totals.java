package io.levee.cli.transfer.format;

import java.util.ArrayList;
import java.util.List;

/** Counts what an export or import transferred, and collects its warnings. */
public final class Totals {

  /** What is counted. */
  public enum Unit {
    DESTINATIONS,
    MESSAGES,
    SUBSCRIPTIONS,
    JOBS,
    ITEMS,
    DUPLICATES
  }

  private final long[] counts = new long[Unit.values().length];
  private final List<String> warnings = new ArrayList<>();

  public void add(Unit unit) {
    counts[unit.ordinal()]++;
  }

  public long of(Unit unit) {
    return counts[unit.ordinal()];
  }

  public void warn(String warning) {
    warnings.add(warning);
  }

  public List<String> warnings() {
    return List.copyOf(warnings);
  }
}
