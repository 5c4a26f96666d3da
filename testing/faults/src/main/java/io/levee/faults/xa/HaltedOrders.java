package io.levee.faults.xa;

import io.levee.faults.harness.Fault;
import io.levee.faults.harness.Run;
import io.levee.faults.history.Finding;
import io.levee.faults.system.Child;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;

/** Orders in {@link CrashMain}s, which a {@link CrashPoint} runs one after the other. */
final class HaltedOrders extends XaOrders {

  /** A round but for its crash point. The seed fixes everything except the timing of threads. */
  record Plan(Rig rig, long seed) {

    private static final int MAX_THREADS = 4;

    /** Every second round has one thread. */
    int threads() {
      SplittableRandom random = random("threads");
      return random.nextBoolean() ? 1 : random.nextInt(2, MAX_THREADS + 1);
    }

    /** At which occurrence of its moment the worker is halted. */
    int occurrence() {
      return random("passage").nextInt(1, 6);
    }

    int killAfterMillis() {
      return random("kill").nextInt(600);
    }

    private SplittableRandom random(String what) {
      return new SplittableRandom(seed * 31 + what.hashCode());
    }
  }

  private static final Duration PROCESS_LIMIT = Duration.ofMinutes(5);

  private final Plan plan;
  private final StoreFiles store;
  private final Path log = log("narayana");

  HaltedOrders(Run run, Database database, Plan plan) {
    super(run, database);
    this.plan = plan;
    store = new StoreFiles(plan.rig().storeIn(run.directory()));
  }

  @Override
  void startClients() {
    run.count("rigs", Fault.label(plan.rig()));
  }

  /** Runs the processes that work, die and recover. */
  void crashAt(CrashPoint point) throws Exception {
    Child worker = launch(point, CrashMain.Task.WORK);
    if (point.atWork().isPresent()) {
      awaitExit(worker, Halt.STATUS);
    } else {
      worker.expect(CrashMain.WORKING, PROCESS_LIMIT);
      Thread.sleep(plan.killAfterMillis());
      worker.close();
    }
    if (point.isForced()) {
      store.forceOutcomes(log);
    }
    if (point.inRecovery().isPresent()) {
      awaitExit(launch(point, CrashMain.Task.RECOVER_UNTIL_HALTED), Halt.STATUS);
    }
    awaitExit(launch(point, CrashMain.Task.RECOVER), 0);
  }

  private Child launch(CrashPoint point, CrashMain.Task task) throws IOException {
    Object[] arguments = {log, database.url(), plan.rig(), plan.seed(), point, task};
    List<String> options = List.of("-XX:+ErrorFileToStdout"); // a failed round keeps its output
    return run.launch("output", options, line -> false, CrashMain.class, arguments);
  }

  private void awaitExit(Child child, int expected) throws InterruptedException {
    int status = child.awaitExit(PROCESS_LIMIT);
    if (status != expected) {
      history.report(
          Finding.CRASHED,
          "a child JVM exited with status %d, expected %d".formatted(status, expected));
    }
  }

  @Override
  void drain() throws IOException {
    store.audit(history);
  }

  @Override
  List<String> prepared() {
    return store.prepared();
  }
}
