package io.levee.conformance.differential;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.activemq.util.IOHelper;

/** Runs scenarios on KahaDB and on a candidate store, each in a fresh subdirectory. */
record Runner(Path directory, StoreSetup candidate) {

  /** Only detects a hang. No observation depends on it. */
  private static final int STEP_LIMIT_SECONDS = 60;

  Result compare(Scenario scenario) throws IOException, InterruptedException {
    return new Result(scenario, run(scenario, StoreSetup::kahaDb, 1), run(scenario, candidate, 1));
  }

  /** Removes steps and settings for as long as a difference remains. */
  Result shrink(Result failure) throws IOException, InterruptedException {
    Result best =
        new Result(
            failure
                .scenario()
                .without(failure.firstDifference() + 1, failure.scenario().steps().size()),
            failure.reference(),
            failure.candidate());
    for (int chunk : List.of(9, 3, 1)) {
      for (int end = best.scenario().steps().size() - 1; end > 0; end -= chunk) {
        best = keepIfDifferent(best.scenario().without(Math.max(0, end - chunk), end), best);
      }
    }
    for (Scenario.Setting setting : failure.scenario().settings()) {
      best = keepIfDifferent(best.scenario().without(setting), best);
    }
    return best;
  }

  private Result keepIfDifferent(Scenario smaller, Result best)
      throws IOException, InterruptedException {
    Result result = compare(smaller);
    return result.differs() ? result : best;
  }

  private Trace run(Scenario scenario, StoreSetup store, int timeScale)
      throws IOException, InterruptedException {
    Path data = Files.createTempDirectory(directory, "differential");
    Trace trace = new Trace();
    Execution execution =
        new Execution(
            scenario, new ScenarioBroker(data, store, scenario.settings()), trace, timeScale);
    FutureTask<Void> task =
        new FutureTask<>(() -> {
          execution.run();
          return null;
        });
    try {
      watch(Await.daemon(task), trace);
      task.get(STEP_LIMIT_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException e) {
      if (e.getCause() instanceof Deadline.MissedException) {
        return run(scenario, store, timeScale * 4);
      }
      trace.abort(Objects.requireNonNullElse(e.getCause(), e));
    } finally {
      IOHelper.delete(data.toFile());
    }
    return trace;
  }

  private static void watch(Thread thread, Trace trace) throws InterruptedException {
    int step;
    do {
      step = trace.length();
      TimeUnit.SECONDS.timedJoin(thread, STEP_LIMIT_SECONDS);
    } while (thread.isAlive() && trace.length() > step);
    if (thread.isAlive()) {
      Exception hang = new TimeoutException("No progress for " + STEP_LIMIT_SECONDS + " s");
      hang.setStackTrace(thread.getStackTrace());
      trace.abort(hang);
      thread.interrupt();
    }
  }
}
