package io.levee.faults.store.child;

import java.util.SplittableRandom;

/**
 * What a {@link WorkloadMain} does after it has opened and read the store.
 *
 * @param transactions per writer; with 0 the store is only opened and read
 * @param stragglerPercent the share of messages that are not consumed soon
 * @param close whether to close the store at the end, or wait to be killed
 */
public record Workload(long seed, int transactions, int stragglerPercent, boolean close) {

  static final int WRITERS = 4;
  public static final int FEW_STRAGGLERS = 4;

  /** Commits until the process is killed or its input is closed. */
  public static Workload endless(long seed) {
    return new Workload(seed, Integer.MAX_VALUE, FEW_STRAGGLERS, true);
  }

  public static Workload openOnly() {
    return new Workload(0, 0, 0, false);
  }

  /** Mostly few, to save time. A segment fills in about ten commits. */
  public static int commitsBeforeFault(SplittableRandom random) {
    return random.nextInt(1, random.nextInt(5) == 0 ? 600 : 120);
  }

  static Workload parse(String text) {
    String[] fields = text.split(",", -1);
    return new Workload(
        Long.parseLong(fields[0]),
        Integer.parseInt(fields[1]),
        Integer.parseInt(fields[2]),
        Boolean.parseBoolean(fields[3]));
  }

  public String format() {
    return seed + "," + transactions + "," + stragglerPercent + "," + close;
  }
}
