package io.levee.faults.spring;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/**
 * Faults that strike {@code delayMillis} after {@code orders} more orders are confirmed. A heavy
 * load exhausts the pool and builds a backlog. Under a light one the workers wait for each job, and
 * only then can a job overtake its row. An aimed round freezes the service between a prepare and
 * its commit first.
 */
record Round(List<Fault> faults, boolean heavy, boolean aimed, int orders, int delayMillis) {

  enum Fault {
    KILL,
    DATABASE_STOP,
    DATABASE_CRASH
  }

  /** Combines a third of the restarts with a kill, in either order. */
  static List<Round> plan(long seed, int kills, int restarts) {
    Random random = new Random(seed);
    int combined = Math.min(kills, restarts / 3);
    List<Round> rounds = new ArrayList<>();
    for (int i = 0; i < kills + restarts - combined; i++) {
      List<Fault> faults = new ArrayList<>();
      if (i < restarts) {
        faults.add(i % 2 == 0 ? Fault.DATABASE_CRASH : Fault.DATABASE_STOP);
      }
      if (i < combined || i >= restarts) {
        faults.add(Fault.KILL);
      }
      Collections.shuffle(faults, random);
      rounds.add(
          new Round(
              faults,
              random.nextInt(3) > 0,
              random.nextBoolean(),
              random.nextInt(10, 60),
              random.nextInt(100)));
    }
    Collections.shuffle(rounds, random);
    return rounds;
  }
}
