package io.levee.perf.work;

import io.levee.perf.result.Setting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Measures a broker's disk use during {@link Sends}, and for {@code idleSeconds} afterwards, in
 * which it can reclaim space.
 */
final class DiskUse implements Work {

  private static final long LOOK_MILLIS = 500;

  private final Sends sends;
  private final Path directory;
  private final int idleSeconds;

  DiskUse(String contestant, Path directory, Setting setting) {
    this.sends = new Sends(contestant, directory, setting);
    this.directory = directory;
    this.idleSeconds = setting.get("idleSeconds");
  }

  @Override
  public void prepare() throws Exception {
    sends.prepare();
  }

  @Override
  public Done turn(double seconds) throws Exception {
    List<double[]> megabytes = new ArrayList<>();
    long begin = System.nanoTime();
    ScheduledExecutorService watch = Executors.newSingleThreadScheduledExecutor();
    try {
      Future<?> watching =
          watch.scheduleWithFixedDelay(
              () -> megabytes.add(look(begin)), 0, LOOK_MILLIS, TimeUnit.MILLISECONDS);
      Done done = sends.turn(seconds);
      TimeUnit.SECONDS.sleep(idleSeconds);
      watching.cancel(false);
      watch.shutdown();
      watch.awaitTermination(1, TimeUnit.MINUTES);
      megabytes.add(look(begin));
      return done.withSeries("disk_mb", megabytes)
          .with("disk_most_mb", megabytes.stream().mapToDouble(point -> point[1]).max().orElse(0));
    } finally {
      watch.shutdownNow();
    }
  }

  private double[] look(long begin) {
    try {
      double bytes = StoredFiles.bytes(directory);
      return new double[] {(System.nanoTime() - begin) / 1e9, bytes / 1e6};
    } catch (IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }

  @Override
  public void close() throws IOException {
    sends.close();
  }
}
