package io.levee.faults.spring;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;

/**
 * Faults that strike different instances at once, and restarts of the database. With {@code
 * duringOutage}, the faults strike during the first restart. The other restarts come when the
 * instances have started again, while a takeover may still be pending.
 */
record Round(List<Fault> faults, List<Restart> restarts, boolean duringOutage) {

  static final int INSTANCES = 3;

  enum Fault {
    /** SIGKILL, and a start on the same directory. */
    KILL,
    /** SIGKILL, and a start on the same directory once the others have run its jobs. */
    KILL_AND_STAY_DOWN,
    /** SIGKILL, and a start on an empty directory. */
    LOST_DISK,
    /** SIGSTOP, and SIGCONT once the others have run half of its jobs. */
    PAUSE,
    /** A further instance starts on a snapshot of the directory. */
    COPY_RUNNING,
    /** SIGTERM, and two instances start on the directory and its copy. */
    COPY_STOPPED;

    boolean staysAway() {
      return this == KILL_AND_STAY_DOWN || this == PAUSE;
    }

    boolean needsTakeover() {
      return staysAway() || this == LOST_DISK;
    }
  }

  enum Restart {
    CRASH,
    STOP
  }

  record Counts(int kills, int lostDisks, int copies, int pauses, int restarts) {}

  /** The faults that need a takeover share their rounds, because each waits for it. */
  static List<Round> plan(long seed, Counts counts) {
    Random random = new Random(seed);
    List<Fault> faults = new ArrayList<>();
    add(faults, counts.kills(), i -> i % 10 == 1 ? Fault.KILL_AND_STAY_DOWN : Fault.KILL);
    add(faults, counts.lostDisks(), i -> Fault.LOST_DISK);
    add(faults, counts.copies(), i -> i % 2 == 0 ? Fault.COPY_RUNNING : Fault.COPY_STOPPED);
    add(faults, counts.pauses(), i -> Fault.PAUSE);
    Collections.shuffle(faults, random);
    faults.sort((a, b) -> Boolean.compare(a.needsTakeover(), b.needsTakeover()));

    List<Round> rounds = new ArrayList<>();
    do {
      int size = Math.min(faults.size(), random.nextInt(3) == 0 ? INSTANCES - 1 : INSTANCES);
      if (size == INSTANCES && faults.subList(0, size).stream().allMatch(Fault::staysAway)) {
        size--; // one instance must take over
      }
      List<Fault> next = faults.subList(0, size);
      rounds.add(new Round(List.copyOf(next), new ArrayList<>(), random.nextBoolean()));
      next.clear();
    } while (!faults.isEmpty());
    for (int i = 0; i < counts.restarts(); i++) {
      Round round = rounds.get(random.nextInt(rounds.size()));
      round.restarts().add(i % 2 == 0 ? Restart.CRASH : Restart.STOP);
    }
    Collections.shuffle(rounds, random);
    return rounds;
  }

  private static void add(List<Fault> faults, int count, IntFunction<Fault> kind) {
    for (int i = 0; i < count; i++) {
      faults.add(kind.apply(i));
    }
  }
}
