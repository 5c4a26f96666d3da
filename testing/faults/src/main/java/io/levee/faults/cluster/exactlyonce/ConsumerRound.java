package io.levee.faults.cluster.exactlyonce;

import io.levee.faults.cluster.exactlyonce.worker.CommitPause.Aim;
import io.levee.faults.cluster.exactlyonce.worker.CommitPause.Point;
import io.levee.faults.cluster.exactlyonce.worker.ConsumerProcess.Setup;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * One planned fault of {@code --consumer}.
 *
 * @param delayMillis the time under load before the fault
 * @param aim where a job is paused during the fault
 * @param kills whether the service is killed too
 * @param outageMillis how long the database, the password or the first user stays away
 */
record ConsumerRound(
    ConsumerFault fault, int delayMillis, Optional<Aim> aim, boolean kills, long outageMillis) {

  private static final int MAX_DELAY_MILLIS = 400;
  private static final int MAX_OUTAGE_MILLIS = 2_000;

  /** Long enough for the other user's recovery to drop a decision that it should keep. */
  private static final int MIN_MILLIS_AS_OTHER_USER = 3_000;

  /** Returns the rounds of a run, in an order that the seed fixes. */
  static List<ConsumerRound> plan(ConsumerCampaign.Options options) {
    Random random = new Random(options.seed());
    List<ConsumerRound> rounds = new ArrayList<>();
    for (int i = 0; i < options.kills() + options.databaseKills(); i++) {
      boolean kill = i < options.kills();
      ConsumerFault fault = kill ? ConsumerFault.KILL : ConsumerFault.CRASH;
      rounds.add(
          new ConsumerRound(fault, random.nextInt(MAX_DELAY_MILLIS), Optional.empty(), kill, 0));
    }
    List<ConsumerFault> events = options.events();
    for (int i = 0; i < events.size(); i++) {
      int turn = Collections.frequency(events.subList(0, i), events.get(i));
      rounds.add(event(events.get(i), turn, options.consumer(), random));
    }
    Collections.shuffle(rounds, random);
    return rounds;
  }

  /** Each kind of event takes its variants in turn, so that a short run has the hardest ones. */
  private static ConsumerRound event(ConsumerFault fault, int turn, Setup setup, Random random) {
    boolean sharedRow = turn < 2 || random.nextBoolean();
    Optional<Point> point =
        switch (turn % 4) {
          case 0 -> Optional.of(Point.DECIDED);
          case 1 -> Optional.of(Point.PREPARED);
          case 2 -> Optional.of(Point.DECIDED).filter(any -> fault == ConsumerFault.DROPPED_COMMIT);
          default -> Optional.of(Point.COMMITTED);
        };
    long outage = random.nextInt(MAX_OUTAGE_MILLIS);
    if (fault == ConsumerFault.USER_CHANGE) {
      // Once, jobs wait for the locked row for long enough to use up all their attempts.
      long allAttempts = setup.attempts() * (setup.maxRunMillis() + 2_000);
      outage = turn == 1 ? allAttempts : outage + MIN_MILLIS_AS_OTHER_USER;
    } else if (fault == ConsumerFault.RESTART && turn == 1) {
      outage = 2 * setup.maxRunMillis(); // lets a backoff grow
    }
    return new ConsumerRound(
        fault,
        random.nextInt(MAX_DELAY_MILLIS),
        point.map(chosen -> new Aim(chosen, sharedRow)),
        fault.alwaysKills() || turn % 3 == 2,
        outage);
  }

  @Override
  public String toString() {
    return fault.label()
        + (kills && !fault.alwaysKills() ? " with a kill" : "")
        + aim.map(at -> " at " + at.point() + (at.sharedRow() ? " of the shared row" : ""))
            .orElse("");
  }
}
