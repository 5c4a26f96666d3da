package io.levee.faults.xa;

import io.levee.faults.harness.Option;
import io.levee.faults.harness.Options;
import io.levee.faults.harness.Run;
import io.levee.faults.history.Event;
import io.levee.faults.history.Finding;
import io.levee.faults.history.History;
import io.levee.faults.history.Item;
import io.levee.faults.system.Child;
import io.levee.store.MessageStore;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Orders in a {@link ConsumerMain}, across its restarts and as two alternating database users. */
final class ConsumerOrders extends XaOrders {

  static final Option OUTSIDE_XA =
      Option.flag("--outside-xa", "commits each row by itself; a control that must fail");
  static final Option MAX_RUN =
      Option.count("--max-run-millis", 10_000, "the maximum run time of a job");
  static final Option ATTEMPTS =
      Option.count("--attempts", 3, "failed attempts after which a job is dead-lettered");

  /** More than the one update that recovery can commit, so that new jobs must have run. */
  static final int UPDATES_TO_RESUME = 5;

  private static final Duration RESUME_LIMIT = Duration.ofSeconds(10);

  /** Well below the two minutes between periodic scans, so that those cannot pass for recovery. */
  private static final Duration RECOVERY_LIMIT = Duration.ofSeconds(30);

  private static final List<String> USERS = List.of("blue", "green");

  /** Whether the store is aged, faults are aimed at commits, and time limits apply. */
  final boolean hasEvents;

  private final StoreFiles store = new StoreFiles(run.directory().resolve("store"));
  private final Path log = log("transaction-log");
  private final Map<String, String> passwords = new HashMap<>();
  private int userChanges;
  private Child process;
  private boolean running;

  /** The branches and decisions that the other user has left. They may wait for its return. */
  private Set<InDoubt> ofOtherUser = Set.of();

  ConsumerOrders(Run run, Database database, boolean hasEvents) {
    super(run, database);
    this.hasEvents = hasEvents;
  }

  @Override
  void startClients() throws Exception {
    if (database.server().isPresent()) {
      for (String user : USERS) {
        database.server().get().createUser(user, newPassword(user));
      }
    }
    run.watch(() -> {
      if (running) {
        process.requireAlive();
      }
    });
    launch();
    awaitUpdates(UPDATES_TO_RESUME);
  }

  @Override
  public void resume() throws Exception {
    awaitUpdates(UPDATES_TO_RESUME);
  }

  private void awaitUpdates(int count) throws Exception {
    long target = database.sharedUpdates() + count;
    run.await("jobs that update the shared row", () -> database.sharedUpdates() >= target);
  }

  String user() {
    return USERS.get(userChanges % USERS.size());
  }

  /** On H2 it is the administrator's. */
  private String url() {
    return database.server().map(s -> s.url(user(), passwords.get(user()))).orElse(database.url());
  }

  private String newPassword(String user) {
    passwords.put(user, "password" + random.nextInt(Integer.MAX_VALUE));
    return passwords.get(user);
  }

  /** Makes the server refuse the process until {@link #tellPassword} or its next start. */
  void changePassword() throws IOException {
    database.server().orElseThrow().changePassword(user(), newPassword(user()));
  }

  void tellPassword() {
    process.send(ConsumerMain.CONNECT + " " + url());
  }

  /** Returns once the store is open, which is just before Narayana starts. */
  void launch() throws IOException, InterruptedException {
    Options options = run.options();
    Object[] arguments = {
      store.directory(),
      log,
      url(),
      options.flag(OUTSIDE_XA),
      options.number(MAX_RUN),
      options.number(ATTEMPTS),
      hasEvents
    };
    process = run.launch("consumer.log", List.of(), line -> false, ConsumerMain.class, arguments);
    running = true;
    process.expect(ConsumerMain.OPENED, Run.LIMIT);
  }

  void launchAsOtherUser() throws Exception {
    userChanges++;
    launch();
    ofOtherUser = ownInDoubt();
  }

  /** Waits until Narayana and the consumer have started. */
  void awaitConsuming() throws InterruptedException {
    process.expect(ConsumerMain.CONSUMING, Run.LIMIT);
  }

  /** Waits until a job has paused at a call to the database, and returns its session there. */
  String pause(Moment moment, boolean sharedRow) throws InterruptedException {
    process.send(
        "%s %s %s %s".formatted(ConsumerMain.PAUSE, moment.when(), moment.step(), sharedRow));
    return process.expect(ConsumerMain.PAUSED, Run.LIMIT);
  }

  void continuePausedJob() {
    process.send(ConsumerMain.RESUME);
  }

  void kill() throws IOException, SQLException {
    process.requireAlive();
    running = false;
    process.close();
    run.count("kills", "all");
    ownInDoubt().stream()
        .map(each -> "with-work-in-" + each.place().replaceAll(".* ", ""))
        .distinct()
        .forEach(what -> run.count("kills", what));
  }

  private Set<InDoubt> ownInDoubt() throws IOException, SQLException {
    Set<InDoubt> own = inDoubtElsewhere();
    own.removeAll(ofOtherUser);
    return own;
  }

  /** Waits until jobs run again and the prepared branches have ended, and judges the times. */
  void awaitRecovery(long faultEndNanos) throws Exception {
    long target = database.sharedUpdates() + UPDATES_TO_RESUME;
    Set<String> prepared = new HashSet<>(database.prepared());
    ofOtherUser.forEach(each -> prepared.remove(each.name()));
    run.await("jobs to resume", () -> database.sharedUpdates() >= target);
    Duration resumed = Duration.ofNanos(System.nanoTime() - faultEndNanos);
    run.await("the end of " + prepared, () -> Collections.disjoint(prepared, database.prepared()));
    Duration recovered = Duration.ofNanos(System.nanoTime() - faultEndNanos);
    run.tally().max("slowest", "resume-ms", resumed.toMillis());
    run.tally().max("slowest", "recovery-ms", recovered.toMillis());
    if (hasEvents) {
      checkTimes(history, resumed, recovered);
    }
  }

  static void checkTimes(History history, Duration resumed, Duration recovered) {
    if (resumed.compareTo(RESUME_LIMIT) > 0) {
      history.report(Finding.STALLED, late("jobs resumed", resumed, RESUME_LIMIT));
    } else if (recovered.compareTo(RECOVERY_LIMIT) > 0) {
      history.report(Finding.STALLED, late("the branches ended", recovered, RECOVERY_LIMIT));
    }
  }

  private static String late(String what, Duration time, Duration limit) {
    return "%s after %d ms; the limit is %d s".formatted(what, time.toMillis(), limit.toSeconds());
  }

  @Override
  void drain() throws Exception {
    stop();
    if (!ofOtherUser.isEmpty() && !inDoubtElsewhere().isEmpty()) {
      launchAsOtherUser();
      stop();
    }
    try (MessageStore open = store.open()) {
      // The store's count confirms the orders whose send a kill has cut short.
      List<Item> counted = Job.orders(1, ConsumerMain.sent(open));
      history.end(AUDIT, history.begin(AUDIT, Event.SEND, counted), Event.COMMITTED);
    }
    history.report(Finding.STALLED, "orders in their queue", store.read(ORDERS));
    store.audit(history);
    List<Map.Entry<Item, String>> letters = store.deadLetters(ConsumerMain.FAILED);
    List<Item> rows = database.rows();
    audit(history, letters, rows, database.sharedUpdates());
    long planned = letters.stream().filter(each -> each.getValue().contains(Job.POISON)).count();
    run.tally().add("jobs", "dead-lettered-as-planned", planned);
    long unplanned = rows.stream().filter(ConsumerMain::hadUnplannedAttempts).count();
    run.tally().add("jobs", "with-unplanned-attempts", unplanned);
  }

  /** Only poison may be dead-lettered, and the shared row must count its booked orders. */
  static void audit(
      History history, List<Map.Entry<Item, String>> letters, List<Item> rows, long updates) {
    history.consumed(AUDIT, letters.stream().map(Map.Entry::getKey).toList());
    history.report(
        Finding.DEAD_LETTERED,
        "healthy jobs",
        letters.stream().filter(each -> !new Job(each.getKey().sequence()).isPoison()).toList());
    long sharing = rows.stream().filter(row -> new Job(row.sequence()).sharesRow()).count();
    if (updates != sharing) {
      history.report(
          Finding.TORN,
          "the shared row counts %d updates, but %d of its orders are booked"
              .formatted(updates, sharing));
    }
  }

  /** Waits only for what is in doubt now, because the workers keep preparing new branches. */
  private void stop() throws Exception {
    Set<InDoubt> open = ownInDoubt();
    if (!run.reaches(Run.LIMIT, () -> Collections.disjoint(open, inDoubtElsewhere()))) {
      open.retainAll(inDoubtElsewhere());
      history.report(Finding.IN_DOUBT, "while the consumer runs", open);
    }
    running = false;
    process.send(ConsumerMain.STOP);
    process.requireEnd(0);
  }

  @Override
  List<String> prepared() {
    return store.prepared();
  }
}
