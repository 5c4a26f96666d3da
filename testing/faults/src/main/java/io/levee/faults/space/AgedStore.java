package io.levee.faults.space;

import io.levee.faults.harness.Run;
import io.levee.faults.harness.Topology;
import io.levee.faults.history.Finding;
import io.levee.faults.system.Child;
import io.levee.faults.system.Directories;
import io.levee.testkit.process.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;

/** A process that has aged a backlog, has drained a part of it, and keeps its store open. */
public final class AgedStore implements Topology {
  private static final Duration SETTLING = Duration.ofSeconds(60);
  private static final Duration WORKLOAD_LIMIT = Duration.ofMinutes(10);
  private static final long SLACK_BYTES = 64_000_000;
  private static final int DU_ATTEMPTS = 3;

  private final Path directory;
  private final SpaceMain.Shape shape;
  private final Child process;

  /** Starts the process. The number of the series selects the workload. */
  public AgedStore(Run run) throws IOException {
    directory = run.directory().resolve("store");
    long seed = run.random().nextLong();
    shape = SpaceMain.Shape.of(run.number(), new SplittableRandom(seed));
    run.history().note(shape.toString());
    Object[] arguments = {directory, run.number(), seed};
    process =
        run.launch("process.log", List.of("-Xmx512m"), line -> false, SpaceMain.class, arguments);
  }

  /** A minute after the drain, {@code du} must show at most twice the live bytes plus 64 MB. */
  public void requireFreedSpace(Run run) throws IOException, InterruptedException {
    long liveBytes = Long.parseLong(process.expect(SpaceMain.LIVE, WORKLOAD_LIMIT));
    Thread.sleep(SETTLING.toMillis());
    process.requireAlive();
    String usage = du();
    Files.writeString(run.directory().resolve("files.txt"), usage);
    String total = usage.strip().lines().reduce((earlier, later) -> later).orElseThrow();
    long usedBytes = 1024 * Long.parseLong(total.substring(0, total.indexOf('\t')));
    long bound = 2 * liveBytes + SLACK_BYTES;
    run.tally().max("fullest store", "percent-of-bound", 100 * usedBytes / bound);
    Finding.SPACE_NOT_FREED.unless(
        usedBytes <= bound,
        "%s uses %d bytes for %d live ones".formatted(shape, usedBytes, liveBytes));
  }

  private String du() throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        return Launcher.of("du", "-ak", directory.toString()).run();
      } catch (IOException e) {
        if (attempt == DU_ATTEMPTS) { // du fails if the store deletes a file meanwhile
          throw e;
        }
      }
    }
  }

  /** Keeps only the list of the files, because bad stores are large. */
  @Override
  public void close() throws IOException {
    Directories.delete(directory);
  }
}
