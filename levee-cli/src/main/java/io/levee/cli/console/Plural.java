package io.levee.cli.console;

import java.util.Locale;

/** Counts of things, in words. */
public final class Plural {

  private Plural() {}

  /** {@code count} of what {@code one} names: {@code 1 fault}, {@code 2,000 faults}. */
  public static String of(long count, String one) {
    return of(count, one, one + "s");
  }

  /** As above, for an irregular plural. */
  public static String of(long count, String one, String many) {
    return String.format(Locale.ROOT, "%,d %s", count, count == 1 ? one : many);
  }

  public static String ofBranches(long count) {
    return of(count, "branch", "branches");
  }
}
