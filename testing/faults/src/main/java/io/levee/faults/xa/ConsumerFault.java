package io.levee.faults.xa;

import io.levee.faults.harness.Campaign;
import io.levee.faults.harness.Fault;
import io.levee.faults.harness.Options;
import io.levee.faults.harness.Round;
import io.levee.faults.harness.Run;
import io.levee.faults.xa.Moment.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/** The faults of a {@link ConsumerMain}. All but {@link #KILL} are database events. */
enum ConsumerFault implements Fault<Database> {
  /** SIGKILL of the service. */
  KILL,
  /** The server ends the session of one job in its commit. */
  DROPPED_COMMIT,
  /** A clean shutdown of the database. */
  RESTART,
  /** The database ends without a shutdown. */
  CRASH,
  /** The service comes back from a kill as the other user. */
  USER_CHANGE,
  /** The server ends every session of the service. */
  DROPPED_CONNECTIONS,
  /** Both are killed, and the database starts after the service. */
  LATE_START,
  /** The password changes and the sessions end, before the service has the new password. */
  PASSWORD_CHANGE;

  private static final int MAX_DELAY_MILLIS = 400;
  private static final int MAX_OUTAGE_MILLIS = 2_000;

  /** Long enough for the other user's recovery to drop a decision that it should keep. */
  private static final int MIN_MILLIS_AS_OTHER_USER = 3_000;

  private static final Duration SESSION_END = Duration.ofMillis(500);

  /** Makes every {@code nth} round {@code rare}, and gives the others the other faults in turn. */
  static Campaign.Plan<Database> plan(int nth, ConsumerFault rare) {
    return (round, faults, random) -> {
      List<Fault<? super Database>> usual = new ArrayList<>(faults);
      boolean selected = usual.remove(rare);
      if (usual.isEmpty() || (selected && round % nth == nth - 1)) {
        return List.of(rare);
      }
      return List.of(Campaign.deal(usual, selected ? round - round / nth : round));
    };
  }

  @Override
  public boolean appliesTo(Database database) {
    return this == KILL || database.server().isPresent();
  }

  /** Each kind of event takes its variants in turn, so that a short run has the hardest ones. */
  @Override
  public Heal inject(Round<? extends Database> round) throws Exception {
    Run run = round.run();
    Database database = round.topology();
    ConsumerOrders service = run.workload(ConsumerOrders.class);
    boolean event = service.hasEvents && this != KILL;
    int turn = Collections.frequency(run.faults().subList(0, round.number()), this);
    Optional<Moment> aim = event ? aim(turn) : Optional.empty();
    boolean sharedRow = turn < 2 || round.random().nextBoolean();
    long outage = event ? outageMillis(turn, run.options(), round.random()) : 0;
    boolean killsFirst = this == KILL || this == USER_CHANGE || this == LATE_START;
    boolean killsLast = event && !killsFirst && turn % 3 == 2;

    Thread.sleep(round.random().nextInt(MAX_DELAY_MILLIS));
    String session = aim.isPresent() ? service.pause(aim.get(), sharedRow) : "";
    aim.ifPresent(moment -> run.count("aimed", moment + (sharedRow ? "-of-shared-row" : "")));
    if (killsFirst) {
      service.kill();
    }
    switch (this) {
      case DROPPED_COMMIT -> database.end(List.of(session));
      case DROPPED_CONNECTIONS -> database.end(database.sessionsOf(service.user()));
      case PASSWORD_CHANGE -> {
        service.changePassword();
        database.end(database.sessionsOf(service.user()));
      }
      case RESTART -> database.server().orElseThrow().stop();
      case CRASH, LATE_START -> database.server().orElseThrow().crash();
      case KILL, USER_CHANGE -> {}
    }
    if (aim.isPresent() && !killsFirst) {
      service.continuePausedJob();
    }
    return () -> service.awaitRecovery(end(service, outage, killsLast));
  }

  /** Returns the nano time from which the database was usable and the service's store was open. */
  private long end(ConsumerOrders service, long outageMillis, boolean kills) throws Exception {
    switch (this) {
      case KILL -> service.launch();
      case USER_CHANGE -> {
        return changeUser(service, Duration.ofMillis(outageMillis));
      }
      case LATE_START -> {
        service.launch();
        service.awaitConsuming();
        Thread.sleep(outageMillis);
        service.database.restart();
      }
      case RESTART, CRASH -> {
        Thread.sleep(outageMillis);
        service.database.restart();
      }
      case PASSWORD_CHANGE -> Thread.sleep(outageMillis);
      case DROPPED_COMMIT, DROPPED_CONNECTIONS -> {}
    }
    if (kills) {
      service.kill();
      service.launch();
    } else if (this == PASSWORD_CHANGE) {
      service.tellPassword();
    }
    return System.nanoTime();
  }

  /** Before the database's commit, the decision is logged. After its prepare, it is not. */
  private Optional<Moment> aim(int turn) {
    return switch (turn % 4) {
      case 0 -> Optional.of(Moment.before(Step.COMMIT));
      case 1 -> Optional.of(Moment.after(Step.PREPARE));
      case 2 -> Optional.of(Moment.before(Step.COMMIT)).filter(any -> this == DROPPED_COMMIT);
      default -> Optional.of(Moment.after(Step.COMMIT));
    };
  }

  /** Returns how long the database, the password or the first user stays away. */
  private long outageMillis(int turn, Options options, SplittableRandom random) {
    long maxRun = options.number(ConsumerOrders.MAX_RUN);
    long outage = random.nextInt(MAX_OUTAGE_MILLIS);
    if (this == USER_CHANGE) {
      // Once, jobs wait for the locked row for long enough to use up all their attempts.
      long allAttempts = options.number(ConsumerOrders.ATTEMPTS) * (maxRun + 2_000);
      return turn == 1 ? allAttempts : outage + MIN_MILLIS_AS_OTHER_USER;
    }
    return this == RESTART && turn == 1 ? 2 * maxRun : outage; // lets a backoff grow
  }

  /**
   * On PostgreSQL only its own user can finish a branch. So if one holds the shared row, that user
   * returns after {@code stay}, unless the jobs have resumed without it.
   */
  private static long changeUser(ConsumerOrders service, Duration stay) throws Exception {
    Database database = service.database;
    // The killed process's sessions keep their locks until the server notices.
    boolean held = !service.run.reaches(SESSION_END, () -> !database.isSharedRowLocked());
    long updates = database.sharedUpdates() + ConsumerOrders.UPDATES_TO_RESUME;
    service.launchAsOtherUser();
    long returned = System.nanoTime();
    if (held) {
      service.awaitConsuming();
      if (!service.run.reaches(stay, () -> database.sharedUpdates() >= updates)) {
        service.run.count("jobs", "waits-for-first-user");
        service.kill();
        service.launchAsOtherUser();
        returned = System.nanoTime();
      }
    }
    return returned;
  }
}
