package io.levee.faults.cluster.exactlyonce;

import io.levee.faults.cluster.exactlyonce.worker.Manager;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;

/** Spreads the faults of a run over rounds. */
final class Schedule {

  /** A timeout takes a second, so a kill can come before, during or after it. */
  private static final int KILL_WINDOW_MILLIS = 1800;

  private static final int TIMEOUT_WINDOW_MILLIS = 400;
  private static final int MAX_MEAN_TIMEOUTS = 3;

  private Schedule() {}

  /**
   * Returns each round's faults in order of time. A round has at most one kill of each kind. Some
   * rounds have no broker kill, so that the other faults also occur alone.
   */
  static List<List<Fault>> of(int kills, int managerKills, int timeouts, long seed) {
    Random random = new Random(seed);
    int forTimeouts = (timeouts + MAX_MEAN_TIMEOUTS - 1) / MAX_MEAN_TIMEOUTS;
    int count = Math.max(kills + kills / 10, Math.max(managerKills, forTimeouts));
    List<List<Fault>> rounds = new ArrayList<>();
    for (int round = 0; round < count; round++) {
      rounds.add(new ArrayList<>());
    }
    for (int kill = 0; kill < kills; kill++) {
      rounds.get(kill).add(new Fault.BrokerKill(random.nextInt(KILL_WINDOW_MILLIS)));
    }
    Collections.shuffle(rounds, random);
    for (int kill = 0; kill < managerKills; kill++) {
      rounds.get(kill).add(new Fault.ManagerKill(random.nextInt(KILL_WINDOW_MILLIS), inTurn(kill)));
    }
    Collections.shuffle(rounds, random);
    for (int timeout = 0; timeout < timeouts; timeout++) {
      rounds
          .get(random.nextInt(count))
          .add(new Fault.Timeout(random.nextInt(TIMEOUT_WINDOW_MILLIS), inTurn(timeout)));
    }
    rounds.removeIf(List::isEmpty);
    rounds.forEach(faults -> faults.sort(Comparator.comparingInt(Fault::atMillis)));
    return rounds;
  }

  private static Manager inTurn(int number) {
    return number % 2 == 0 ? Manager.NARAYANA : Manager.SPRING;
  }
}
