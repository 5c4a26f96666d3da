package io.levee.testkit;

import java.util.concurrent.ThreadLocalRandom;

/**
 * Provides the seed and length of randomised tests. To replay a failure, set {@code -Dlevee.seed=N}
 * and {@code -Dlevee.operations=N}.
 */
public final class Seeds {

  /** The system property that replays one seed. */
  public static final String SEED = "levee.seed";

  /** The system property that lengthens a run. */
  public static final String OPERATIONS = "levee.operations";

  private Seeds() {}

  /** Returns the value of {@link #SEED}, or a new random seed if it is not set. */
  public static long next() {
    return Long.getLong(SEED, ThreadLocalRandom.current().nextLong(1_000_000_000));
  }

  /** Returns the value of {@link #OPERATIONS}, or {@code usual} if it is not set. */
  public static int operations(int usual) {
    return Integer.getInteger(OPERATIONS, usual);
  }

  /** Returns the JVM options that replay {@code operations} operations of {@code seed}. */
  public static String replay(long seed, int operations) {
    return "-D" + SEED + "=" + seed + " -D" + OPERATIONS + "=" + operations;
  }
}
