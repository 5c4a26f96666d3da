package io.levee.perf.baseline;

import io.levee.perf.process.Build;
import io.levee.testkit.process.ChildProcess;
import io.levee.testkit.process.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A running {@link Worker}. Closing it kills the process. */
final class ChildJvm implements AutoCloseable {

  private final ChildProcess process;
  private final Map<Metric, Double> metrics = new EnumMap<>(Metric.class);

  ChildJvm(Build build, Workload workload, Path store, Scale scale) throws IOException {
    Files.createDirectories(store.getParent());
    List<String> options =
        List.of(
            "-Xms" + workload.heap(),
            "-Xmx" + workload.heap(),
            "-XX:+ExitOnOutOfMemoryError",
            "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
            // A killed child cannot delete the native library that it extracted.
            "-Djava.io.tmpdir=" + store.getParent());
    process =
        Launcher.java(build.classPath(), options, Worker.class)
            .arguments(workload.label(), store.toString(), Double.toString(scale.factor()))
            .start();
  }

  /** Waits until the child is idle or has exited, and returns true if it is idle. */
  boolean awaitReady() throws IOException {
    for (String line = process.readLine(); line != null; line = process.readLine()) {
      if (line.equals(Worker.READY)) {
        return true;
      }
      Optional<Map.Entry<Metric, Double>> metric = Metric.decode(line);
      if (metric.isPresent()) {
        metrics.put(metric.get().getKey(), metric.get().getValue());
      } else {
        System.err.println(line);
      }
    }
    return false;
  }

  /** Waits until the child exits. Empty if it failed. */
  Optional<Map<Metric, Double>> awaitResult() throws IOException, InterruptedException {
    if (awaitReady()) {
      throw new IllegalStateException("The child JVM became idle unexpectedly");
    }
    int status = process.waitFor();
    if (status != 0) {
      System.err.println("The child JVM exited with status " + status);
      return Optional.empty();
    }
    return Optional.of(metrics);
  }

  @Override
  public void close() {
    process.close();
  }
}
