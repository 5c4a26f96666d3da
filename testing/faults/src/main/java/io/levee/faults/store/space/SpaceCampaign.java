package io.levee.faults.store.space;

import io.levee.faults.store.BadRoundException;
import io.levee.faults.store.Campaign;
import io.levee.faults.store.Testbed;
import io.levee.faults.store.space.SpaceWorkload.Shape;
import io.levee.faults.system.Directories;
import io.levee.testkit.process.ChildProcess;
import io.levee.testkit.process.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAccumulator;

/**
 * Checks that disk use follows the backlog: 60 s after the consumers of an aged store stop, {@code
 * du} must show at most twice the live bytes plus 64 MB.
 */
public final class SpaceCampaign implements Campaign {

  private static final Duration SETTLING = Duration.ofSeconds(60);
  private static final Duration WORKLOAD_LIMIT = Duration.ofMinutes(10);
  private static final long SLACK_BYTES = 64_000_000;
  private static final int DU_ATTEMPTS = 3;

  private final LongAccumulator highestPercent = new LongAccumulator(Math::max, 0);

  @Override
  public String name() {
    return "space";
  }

  @Override
  public int fullRounds() {
    return 36;
  }

  @Override
  public int maxSeriesLength() {
    return 1;
  }

  /** A round mostly waits. */
  @Override
  public int threadsPerJob() {
    return 3;
  }

  @Override
  public List<String> finish() {
    return List.of("space: the fullest store used " + highestPercent + " % of its bound");
  }

  @Override
  public Series start(Testbed testbed, int number, SplittableRandom unused) throws IOException {
    Path store = testbed.newDirectory();
    return new Series() {
      @Override
      public String run(SplittableRandom random)
          throws IOException, InterruptedException, BadRoundException {
        return measure(testbed, store, number, random.nextLong());
      }

      @Override
      public void keep(Path target) throws IOException {
        Files.createDirectories(target);
        Files.writeString(target.resolve("files.txt"), Launcher.of("du", "-a", "" + store).run());
      }

      @Override
      public void close() throws IOException {
        Directories.delete(store);
      }
    };
  }

  private String measure(Testbed testbed, Path store, int round, long seed)
      throws IOException, InterruptedException, BadRoundException {
    Shape shape = Shape.of(round, new SplittableRandom(seed));
    Launcher workload =
        testbed
            .product()
            .launcher(List.of("-Xmx512m"), SpaceWorkload.class, "" + store, "" + round, "" + seed);
    try (ChildProcess child = workload.start()) {
      long liveBytes = awaitLiveBytes(child, shape);
      if (child.endsWithin(SETTLING)) {
        throw new BadRoundException("FAILED", shape + " ended early: " + child.readLines());
      }
      long usedBytes = du(store);
      long bound = 2 * liveBytes + SLACK_BYTES;
      highestPercent.accumulate(100 * usedBytes / bound);
      if (usedBytes > bound) {
        throw new BadRoundException(
            "SPACE-KEPT",
            "%s uses %d bytes for %d live ones".formatted(shape, usedBytes, liveBytes));
      }
      return "within-bound";
    }
  }

  private static long awaitLiveBytes(ChildProcess child, Shape shape)
      throws InterruptedException, BadRoundException {
    StringBuilder output = new StringBuilder();
    try {
      for (String line; (line = child.readLine(WORKLOAD_LIMIT)) != null; output.append(line)) {
        if (line.startsWith(SpaceWorkload.LIVE)) {
          return Long.parseLong(line.substring(SpaceWorkload.LIVE.length()));
        }
      }
      throw new BadRoundException("FAILED", shape + " ended early: " + output);
    } catch (TimeoutException e) {
      throw new BadRoundException("HANG", shape + " did not finish its drain: " + output);
    }
  }

  private static long du(Path store) throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        String output = Launcher.of("du", "-sk", store.toString()).run();
        return 1024 * Long.parseLong(output.substring(0, output.indexOf('\t')));
      } catch (IOException e) {
        if (attempt == DU_ATTEMPTS) { // du fails if the store deletes a file meanwhile
          throw e;
        }
      }
    }
  }
}
