package io.levee.load;

import io.levee.load.Scenario.Ack;
import io.levee.load.Scenario.Audit;
import io.levee.load.Scenario.Browse;
import io.levee.load.Scenario.Consume;
import io.levee.load.Scenario.Fill;
import io.levee.load.Scenario.Manage;
import io.levee.load.Scenario.Restart;
import io.levee.load.Scenario.Stall;
import io.levee.load.Scenario.Subscribe;
import io.levee.load.Scenario.Work;
import io.levee.system.TestBroker;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.OperatingSystemMXBean;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Executes a scenario on one broker, and cancels a step in which no item makes progress.
 *
 * <p>A candidate gets the outcomes of the reference. It does only as much of an item as the
 * reference did, and has the long timeout only for items that the reference completed. After a step
 * that leaves the broker dead or its state unknown, a run goes on with the audit.
 */
final class Run {

  /** The default of the long timeout. */
  static final int STALL_SECONDS = 30;

  /** Longer than two short expiry scans. If it is too short, an item only becomes optional. */
  private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(3);

  /** Ends optional items that advance only with each expiry scan. */
  private static final Duration OPTIONAL_STEP_LIMIT = Duration.ofSeconds(20);

  private final Scenario scenario;
  private final StockBroker broker;
  private final Clients clients;
  private final Duration timeout;
  private final Map<Integer, List<Outcome>> reference;
  private final Map<Integer, List<Outcome>> outcomes = new TreeMap<>();

  /** {@code reference} is empty in the run of the reference itself. */
  Run(
      Scenario scenario,
      StockBroker broker,
      Duration timeout,
      Map<Integer, List<Outcome>> reference) {
    this.scenario = scenario;
    this.broker = broker;
    this.timeout = timeout;
    this.reference = reference;
    clients = new Clients(scenario, broker);
  }

  Map<Integer, List<Outcome>> execute() throws Exception {
    broker.start();
    int last = scenario.steps().size() - 1;
    boolean intact = true;
    for (int step = 0; intact && step < last; step++) {
      intact = (reference.isEmpty() || referenceSurvived(step)) && execute(step);
    }
    Audit audit = (Audit) scenario.steps().get(last).get(0);
    if (!intact || clients.owes(audit.sources())) {
      Task restart = new Task(new Restart(true), List.of(), null, false);
      if (!runToEnd(List.of(restart))) {
        outcomes.put(last, List.of(restart.outcome));
        return outcomes;
      }
    }
    execute(last);
    return outcomes;
  }

  private boolean referenceSurvived(int step) {
    return reference.containsKey(step) && !reference.get(step).get(0).brokerDied;
  }

  /** Returns whether the run can go on. */
  private boolean execute(int step) throws IOException, InterruptedException {
    List<Task> tasks = new ArrayList<>();
    for (Work work : scenario.steps().get(step)) {
      Outcome expected = reference.isEmpty() ? null : reference.get(step).get(tasks.size());
      boolean promised =
          broker.store == TestBroker.Store.LEVEE
              && work instanceof Consume consume
              && consume.source().destination().isBlocked();
      tasks.add(new Task(work, tasks, expected, promised));
    }
    outcomes.put(step, tasks.stream().map(task -> task.outcome).toList());
    return runToEnd(tasks)
        && tasks.stream().noneMatch(task -> task.required && !task.outcome.completed);
  }

  private boolean runToEnd(List<Task> tasks) throws IOException, InterruptedException {
    tasks.forEach(task -> spawn(() -> perform(task)));
    await(tasks);
    for (Task task : tasks) {
      if (!task.finished) {
        task.cancelled = true;
        task.progress();
        spawn(task.interrupter);
      }
    }
    await(tasks);
    if (tasks.stream().anyMatch(task -> task.failed && !task.cancelled)) {
      Thread.sleep(1000); // the clients of a dying broker fail before its process is gone
    }
    boolean alive = broker.isAlive();
    boolean intact = alive;
    for (Task task : tasks) {
      boolean broken = task.failed || !task.finished;
      if (task.work instanceof Manage manage && (broken || task.cancelled)) {
        clients.forget(manage.queue());
        intact = false;
      } else if (task.work instanceof Consume consume && broken) {
        clients.forget(consume.source());
      }
      intact &= !broken || task.work instanceof Fill || task.work instanceof Browse;
      task.outcome.brokerDied = !alive;
    }
    if (!alive) {
      tasks.get(0).outcome.note = broker.lastOutput();
    }
    return intact;
  }

  private void await(List<Task> tasks) throws InterruptedException {
    long start = System.nanoTime();
    boolean restart = tasks.get(0).work instanceof Restart;
    while (!tasks.stream().allMatch(task -> task.finished)) {
      Thread.sleep(Clients.POLL_MILLIS);
      long now = System.nanoTime();
      long slowdown = slowdown();
      long idle =
          tasks.stream().mapToLong(task -> now - task.lastProgress).min().orElseThrow() / slowdown;
      boolean required = tasks.stream().anyMatch(task -> task.required && !task.finished);
      Duration limit = restart ? TestBroker.LIMIT : required ? timeout : SHORT_TIMEOUT;
      if (idle > limit.toNanos()
          || (!restart && !required && (now - start) / slowdown > OPTIONAL_STEP_LIMIT.toNanos())
          || (!restart && idle > SHORT_TIMEOUT.toNanos() && !broker.isAlive())) {
        return;
      }
    }
  }

  /** On an overloaded machine, a starved reference would make most items optional. */
  private static long slowdown() {
    OperatingSystemMXBean system = ManagementFactory.getOperatingSystemMXBean();
    return Math.max(
        1, (long) system.getSystemLoadAverage() / (4L * system.getAvailableProcessors()));
  }

  private void perform(Task task) {
    try {
      task.outcome.completed = complete(task.work, task);
    } catch (Exception e) {
      task.failed = true;
      String cause = e.toString().lines().findFirst().orElseThrow();
      task.outcome.note = task.cancelled ? "blocked" : cause;
    } finally {
      task.progress();
      task.finished = true;
    }
  }

  private boolean complete(Work work, Task task) throws Exception {
    return switch (work) {
      case Fill fill -> clients.fill(fill, task);
      case Consume consume -> clients.consume(consume, task);
      case Stall stall -> clients.stall(stall.consumer(), task);
      case Browse browse -> clients.browse(browse, task);
      case Manage manage -> JmxClient.run(clients, manage, task);
      case Audit audit -> clients.audit(audit.sources(), task);
      case Subscribe subscribe -> {
        clients.open(subscribe.source(), Ack.AUTO).connection().close();
        yield true;
      }
      case Restart restart -> {
        clients.restart(restart.kill());
        yield true;
      }
      default -> {
        Thread.sleep(Scenario.SHORT_SCAN * 3 / 2);
        yield true;
      }
    };
  }

  static Thread spawn(Runnable action) {
    return Thread.ofPlatform().daemon().name("load-client").start(action);
  }
}
