package io.levee.faults.cluster.swarm;

import io.levee.faults.harness.Fault;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * The faults of one round, in the order in which they happen. It depends only on the seed.
 *
 * @param lagging whether a third node misses the last commits before the outage
 * @param seed fixes the choices within the round
 */
record Plan(
    DiskFault disk,
    boolean onLeader,
    Prelude prelude,
    boolean lagging,
    Outage outage,
    Sequel sequel,
    long seed) {

  /** An administrator's command just before the disk fault. */
  enum Prelude {
    NONE,
    TRANSFER,
    MEMBER_CHANGE
  }

  /** How the victim goes down, alone or with the others. */
  enum Outage {
    NONE,
    KILL_ONE,
    POWER_CUT_ONE,
    KILL_ALL,
    POWER_CUT_ALL;

    boolean hitsAll() {
      return this == KILL_ALL || this == POWER_CUT_ALL;
    }

    boolean cutsPower() {
      return this == POWER_CUT_ONE || this == POWER_CUT_ALL;
    }
  }

  /** A fault of any one node while the victim recovers. */
  enum Sequel {
    NONE,
    SIGSTOP,
    PARTITION,
    KILL,
    POWER_CUT
  }

  static Plan draw(DiskFault disk, SplittableRandom random) {
    while (true) {
      Plan plan =
          new Plan(
              disk,
              random.nextBoolean(),
              weighted(Prelude.values(), random, 15, 3, 2),
              random.nextInt(3) == 0,
              weighted(Outage.values(), random, 12, 4, 4, 1, 2),
              weighted(Sequel.values(), random, 10, 3, 3, 1, 1),
              random.nextLong());
      if (plan.isValid()) {
        return plan;
      }
    }
  }

  private static <T> T weighted(T[] values, SplittableRandom random, int... weights) {
    int draw = random.nextInt(Arrays.stream(weights).sum());
    int index = 0;
    while (draw >= weights[index]) {
      draw -= weights[index++];
    }
    return values[index];
  }

  private boolean isValid() {
    return switch (disk) {
      case TORN_TAILS -> outage == Outage.POWER_CUT_ALL;
      case TWO_NODES -> outage.hitsAll() && sequel == Sequel.NONE;
      // Only the running leader knows what the node had confirmed.
      case ROLLED_BACK -> outage != Outage.NONE && keepsLeader();
      // The other two nodes must be able to elect a leader.
      case HUNG, HUNG_WITH_LOG, FULL -> !lagging;
      case STORE_RUNNING -> true;
      default -> outage != Outage.NONE;
    };
  }

  /** Whether the leader stays up, and keeps its majority, from the disk fault on. */
  boolean keepsLeader() {
    return !onLeader && !lagging && !outage.hitsAll() && sequel == Sequel.NONE;
  }

  /** The other rounds leave it to the store whether two batches are in flight. */
  boolean forcesOverlap() {
    return seed % 5 != 0;
  }

  /** The names under which the round is counted, apart from the disk fault. */
  List<String> labels() {
    return Stream.of(
            onLeader ? "on-leader" : "on-follower",
            prelude,
            lagging ? "lagging" : "none",
            outage,
            "then-" + sequel)
        .map(Fault::label)
        .filter(label -> !label.endsWith("none"))
        .toList();
  }
}
