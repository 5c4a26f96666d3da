package io.levee.perf.contest;

import io.levee.perf.peer.BrokerPeers;
import io.levee.perf.result.Setting;
import io.levee.perf.work.ArchiveListing;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** A stock broker with an archive, in its own JVM. Not thread-safe. */
public final class ArchivingBroker implements AutoCloseable {

  private static final String PEER = "levee-archive";
  private static final String WORK = "sends";
  private static final Setting DEFAULTS = new Setting(Map.of());
  private static final long PATIENCE_SECONDS = 120;

  private final Path place;
  private final WorkerProcess process;
  private int starts;

  /** Starts only the JVM. Its stores and its log go into {@code place}. */
  public ArchivingBroker(Path place, PeerJvms jvms) throws IOException {
    this.place = place;
    process =
        new WorkerProcess(WORK, PEER, directory(), DEFAULTS, jvms, place.resolve("broker.log"));
  }

  private Path directory() {
    return place.resolve("broker-" + starts);
  }

  /** Replaces the broker with a new one on an empty store, and returns its URL. */
  public String restart() throws IOException, InterruptedException {
    process.closeWork();
    starts++;
    process.open(WORK, directory(), DEFAULTS);
    String url = process.serve();
    awaitArchived();
    return url;
  }

  /** Returns the current broker's archive, which stays after a {@link #restart}. */
  public Path archive() {
    return BrokerPeers.archiveIn(directory());
  }

  /** Returns the last confirmed commit. */
  public long commitNumber() throws IOException {
    return process.status().commitNumber();
  }

  /** Waits until the archive has a base and the last confirmed commit, and returns that commit. */
  public long awaitArchived() throws IOException, InterruptedException {
    long since = System.nanoTime();
    while (true) {
      ArchiveListing files = ArchiveListing.of(archive());
      long commit = commitNumber();
      if (!files.bases().isEmpty() && files.lastCommit() >= commit) {
        return commit;
      }
      requirePatience(since);
      Thread.sleep(50);
    }
  }

  /** Fails a wait for the archive that began at {@code sinceNanos}, once it is hopeless. */
  public void requirePatience(long sinceNanos) throws IOException {
    if (System.nanoTime() - sinceNanos > TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS)) {
      throw new IOException(
          "the archive has not caught up in %d s; the broker's last output:%n%s"
              .formatted(PATIENCE_SECONDS, process.tail()));
    }
  }

  @Override
  public void close() throws IOException {
    process.close();
  }
}
