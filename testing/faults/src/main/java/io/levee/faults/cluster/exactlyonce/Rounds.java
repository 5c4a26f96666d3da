package io.levee.faults.cluster.exactlyonce;

import io.levee.faults.cluster.exactlyonce.journal.Entry;
import io.levee.faults.cluster.exactlyonce.journal.Event;
import io.levee.faults.cluster.exactlyonce.journal.Journal;
import io.levee.faults.cluster.exactlyonce.journal.JournalReader;
import io.levee.faults.cluster.exactlyonce.worker.Manager;
import io.levee.faults.cluster.exactlyonce.worker.WorkerProcess;
import io.levee.system.TestBroker;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/** Injects the faults, and checks after each round that every client makes progress. */
final class Rounds {

  /** The first of these commits can belong to a transaction that began before the fault. */
  private static final int COMMITS_AS_PROGRESS = 2;

  private static final int COMMITS_BEFORE_FAULTS = 10;

  private final Settings settings;
  private final Deployment deployment;
  private final Journal journal;
  private final JournalReader reader;
  private final SplittableRandom seeds;
  private final List<String> violations = new ArrayList<>();

  private int kills;
  private int managerKills;

  Rounds(Settings settings, Deployment deployment, Journal journal, JournalReader reader) {
    this.settings = settings;
    this.deployment = deployment;
    this.journal = journal;
    this.reader = reader;
    seeds = new SplittableRandom(settings.seed());
  }

  /** Starts the clients and runs the rounds, up to the first one after which a client is stuck. */
  void run(PrintStream out) throws Exception {
    for (WorkerProcess worker : deployment.workers().values()) {
      worker.start(seeds.nextLong());
    }
    deployment.brokers().launch();
    deployment.producer().start();
    if (settings.delayed()) {
      deployment.forwarder().start(seeds);
    }
    awaitRecovery("the start");
    List<List<Fault>> schedule =
        Schedule.of(
            settings.kills(), settings.managerKills(), settings.timeouts(), settings.seed());
    for (int round = 1; round <= schedule.size() && violations.isEmpty(); round++) {
      long start = System.nanoTime();
      note("round " + round);
      inject(schedule.get(round - 1));
      awaitRecovery("round " + round);
      long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
      out.printf("round %d of %d, %d ms: %s%n", round, schedule.size(), millis, counts());
    }
  }

  /** Returns the counts so far. */
  Counts counts() {
    return Counts.of(kills, managerKills, reader.attempts(), reader.emptyRollbacks());
  }

  /** Describes the clients that made no progress. */
  List<String> violations() {
    return List.copyOf(violations);
  }

  private void inject(List<Fault> faults) throws Exception {
    deployment.producer().setFullLoad(true);
    long busy = reader.commits() + COMMITS_BEFORE_FAULTS;
    require(() -> reader.commits() >= busy ? List.of() : List.of("any session"), "under load");
    long start = System.nanoTime();
    for (Fault fault : faults) {
      TimeUnit.NANOSECONDS.sleep(
          start + TimeUnit.MILLISECONDS.toNanos(fault.atMillis()) - System.nanoTime());
      if (fault instanceof Fault.Timeout timeout) {
        deployment.workers().get(timeout.manager()).requestTimeout();
      } else if (fault instanceof Fault.ManagerKill kill) {
        killManager(kill.manager());
      } else {
        killBroker();
      }
    }
    deployment.producer().setFullLoad(false);
  }

  private void killManager(Manager manager) throws IOException {
    WorkerProcess worker = deployment.workers().get(manager);
    worker.checkNotCrashed();
    note("kill of worker " + manager.id());
    worker.kill();
    managerKills++;
    worker.start(seeds.nextLong());
  }

  private void killBroker() throws IOException, InterruptedException {
    TestBroker active = deployment.brokers().awaitActive();
    note("kill of broker " + active);
    active.kill();
    kills++;
    active.launch();
  }

  private void awaitRecovery(String after) throws Exception {
    deployment.brokers().awaitActive();
    if (!require(this::workersWithOpenTimeouts, "after " + after)) {
      return;
    }
    long confirmed = deployment.producer().confirmed();
    long forwarded = deployment.forwarder().forwarded();
    Map<String, Long> commits = new TreeMap<>();
    for (Manager manager : Manager.values()) {
      manager.sessions().forEach(session -> commits.put(session, reader.commits(session)));
    }
    require(() -> clientsWithoutProgress(confirmed, forwarded, commits), "after " + after);
    if (settings.topology() == Topology.CLUSTER) {
      deployment.brokers().awaitCaughtUp();
    }
  }

  private List<String> workersWithOpenTimeouts() {
    return deployment.workers().entrySet().stream()
        .filter(worker -> worker.getValue().openTimeouts() > 0)
        .map(worker -> "a timeout in worker " + worker.getKey().id())
        .toList();
  }

  private List<String> clientsWithoutProgress(
      long confirmed, long forwarded, Map<String, Long> commits) {
    List<String> stuck = new ArrayList<>();
    if (deployment.producer().confirmed() == confirmed) {
      stuck.add("the producer");
    }
    if (settings.delayed() && deployment.forwarder().forwarded() == forwarded) {
      stuck.add("the forwarder");
    }
    commits.forEach(
        (session, before) -> {
          if (reader.commits(session) < before + COMMITS_AS_PROGRESS) {
            stuck.add("session " + session);
          }
        });
    return stuck;
  }

  /** Waits until nothing is {@code pending}. Otherwise records a violation and returns false. */
  private boolean require(Callable<List<String>> pending, String when) throws Exception {
    if (deployment.await(Deployment.PROGRESS_LIMIT, () -> pending.call().isEmpty())) {
      return true;
    }
    violations.add(
        "No progress for %d s %s: %s"
            .formatted(Deployment.PROGRESS_LIMIT.toSeconds(), when, pending.call()));
    for (WorkerProcess worker : deployment.workers().values()) {
      worker.logThreads();
    }
    return false;
  }

  private void note(String text) {
    journal.write("campaign", Entry.NO_TRANSACTION, Event.FAULT, text);
  }
}
