package io.levee.faults.cluster.exactlyonce;

import io.levee.faults.cluster.exactlyonce.database.Bookings;
import io.levee.faults.cluster.exactlyonce.database.DatabaseServer;
import io.levee.faults.cluster.exactlyonce.database.ExternalServer;
import io.levee.faults.cluster.exactlyonce.database.Logins;
import io.levee.faults.cluster.exactlyonce.worker.ConsumerMain;
import io.levee.faults.cluster.exactlyonce.worker.ConsumerProcess;
import io.levee.faults.xa.Decisions;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;

/** Injects the faults of {@code --consumer}, and waits after each until work has resumed. */
final class ConsumerRounds {

  /** More than the one update that recovery can commit, so that new jobs must have run. */
  private static final int UPDATES_TO_RESUME = 5;

  private static final int UPDATES_PER_ROUND = 10;
  private static final Duration SESSION_END = Duration.ofMillis(500);

  private final ConsumerProcess consumer;
  private final DatabaseServer database;
  private final Bookings bookings;
  private final Logins logins;
  private final Path transactionLog;
  private final ConsumerTally tally;

  /** The branches and decisions that the other user has left. They may wait for its return. */
  private Set<String> ofOtherUser = Set.of();

  ConsumerRounds(
      ConsumerProcess consumer,
      DatabaseServer database,
      Bookings bookings,
      Path directory,
      ConsumerTally tally)
      throws IOException {
    this.consumer = consumer;
    this.database = database;
    this.bookings = bookings;
    this.logins = new Logins(database);
    this.transactionLog = ConsumerMain.transactionLog(directory);
    this.tally = tally;
  }

  /** Starts the consumer, runs the rounds, and lets it finish all work and exit. */
  void run(List<ConsumerRound> rounds, PrintStream out) throws Exception {
    consumer.start(logins.url());
    awaitUpdates(UPDATES_PER_ROUND, "book its first orders");
    for (int i = 0; i < rounds.size(); i++) {
      ConsumerRound round = rounds.get(i);
      String name = "round %d, %s".formatted(i + 1, round);
      Thread.sleep(round.delayMillis());
      long returned = inject(round);
      tally.injected(round);
      long updates = bookings.sharedCount() + UPDATES_TO_RESUME;
      Set<String> prepared = own(bookings.inDoubt());
      await("resume after " + name, () -> bookings.sharedCount() >= updates);
      Duration resumed = since(returned);
      await("finish its branches after " + name, () -> !retainsAny(prepared, bookings.inDoubt()));
      Duration recovered = since(returned);
      tally.returned(name + ", " + consumer.log().getFileName(), resumed, recovered);
      out.printf(
          "%s: resumed in %d ms, recovered in %d ms, %s%n",
          name, resumed.toMillis(), recovered.toMillis(), consumer.log().getFileName());
      awaitUpdates(UPDATES_PER_ROUND - UPDATES_TO_RESUME, "keep working after " + name);
    }
    finish();
    if (!inDoubt().isEmpty() && !ofOtherUser.isEmpty()) {
      startAsOtherUser();
      finish();
    }
  }

  /** Returns the nano time from which the database was usable and the service's store was open. */
  private long inject(ConsumerRound round) throws Exception {
    boolean aimed = round.aim().isPresent();
    long session = aimed ? consumer.pause(round.aim().get()) : 0;
    if (round.fault().alwaysKills()) {
      kill();
    }
    switch (round.fault()) {
      case DROPPED_COMMIT -> server().end(List.of(session));
      case DROPPED_CONNECTIONS -> server().end(server().sessionsOf(logins.user()));
      case PASSWORD_CHANGE -> {
        logins.changePassword();
        server().end(server().sessionsOf(logins.user()));
      }
      case RESTART -> server().process().stop();
      case CRASH, LATE_START -> server().process().crash();
      case KILL, USER_CHANGE -> {}
    }
    if (aimed && consumer.isAlive()) {
      consumer.resume();
    }
    switch (round.fault()) {
      case LATE_START -> {
        consumer.start(logins.url());
        consumer.awaitConsuming();
        Thread.sleep(round.outageMillis());
        startDatabase();
        return System.nanoTime();
      }
      case USER_CHANGE -> {
        return changeUser(Duration.ofMillis(round.outageMillis()));
      }
      case RESTART, CRASH -> {
        Thread.sleep(round.outageMillis());
        startDatabase();
      }
      case PASSWORD_CHANGE -> Thread.sleep(round.outageMillis());
      case KILL, DROPPED_COMMIT, DROPPED_CONNECTIONS -> {}
    }
    if (round.kills()) {
      if (!round.fault().alwaysKills()) {
        kill();
      }
      consumer.start(logins.url());
    } else if (round.fault() == ConsumerFault.PASSWORD_CHANGE) {
      consumer.connectTo(logins.url());
    }
    return System.nanoTime();
  }

  /**
   * On PostgreSQL only its own user can finish a branch. So if one holds the shared row, that user
   * returns after {@code stay}, unless the jobs have resumed without it.
   */
  private long changeUser(Duration stay) throws Exception {
    // The killed process's sessions keep their locks until the server notices.
    boolean held = !reaches(SESSION_END, () -> !bookings.isSharedRowLocked());
    long updates = bookings.sharedCount() + UPDATES_TO_RESUME;
    startAsOtherUser();
    long returned = System.nanoTime();
    if (held) {
      consumer.awaitConsuming();
      if (!reaches(stay, () -> bookings.sharedCount() >= updates)) {
        tally.waitedForFirstUser();
        kill();
        startAsOtherUser();
        returned = System.nanoTime();
      }
    }
    return returned;
  }

  private void startAsOtherUser() throws Exception {
    logins.alternate();
    consumer.start(logins.url());
    ofOtherUser = own(inDoubt());
  }

  private void kill() throws IOException, SQLException {
    if (!consumer.isAlive()) {
      throw consumer.failure("stay alive");
    }
    consumer.kill();
    tally.killed(!own(bookings.inDoubt()).isEmpty(), !own(Decisions.in(transactionLog)).isEmpty());
  }

  private void startDatabase() throws IOException, SQLException {
    server().process().start();
    bookings.reconnect();
  }

  private ExternalServer server() {
    return (ExternalServer) database; // the options allow no database event on H2
  }

  /** Waits only for what is in doubt now, because the workers keep preparing new branches. */
  private void finish() throws Exception {
    Set<String> unfinished = own(inDoubt());
    await("finish its branches and decisions", () -> !retainsAny(unfinished, inDoubt()));
    consumer.stop();
  }

  private Set<String> inDoubt() throws IOException, SQLException {
    Set<String> names = new HashSet<>(bookings.inDoubt());
    names.addAll(Decisions.in(transactionLog));
    return names;
  }

  private Set<String> own(Collection<String> names) {
    Set<String> own = new HashSet<>(names);
    own.removeAll(ofOtherUser);
    return own;
  }

  private static boolean retainsAny(Set<String> earlier, Collection<String> now) {
    earlier.retainAll(now);
    return !earlier.isEmpty();
  }

  private void awaitUpdates(int count, String goal) throws Exception {
    long target = bookings.sharedCount() + count;
    await(goal, () -> bookings.sharedCount() >= target);
  }

  private void await(String goal, Callable<Boolean> reached) throws Exception {
    if (!reaches(ConsumerProcess.PROGRESS_LIMIT, () -> reached.call() || !consumer.isAlive())
        || !consumer.isAlive()) {
      throw consumer.failure(goal);
    }
  }

  private static boolean reaches(Duration limit, Callable<Boolean> reached) throws Exception {
    long begin = System.nanoTime();
    while (!reached.call()) {
      if (since(begin).compareTo(limit) > 0) {
        return false;
      }
      Thread.sleep(50);
    }
    return true;
  }

  private static Duration since(long nanos) {
    return Duration.ofNanos(System.nanoTime() - nanos);
  }
}
