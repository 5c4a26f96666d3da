package io.levee.leveldb.archive.write;

import static io.levee.leveldb.archive.write.ArchivedStore.log;

import io.levee.engine.Engine;
import io.levee.leveldb.archive.ArchiveOptions;
import io.levee.leveldb.commit.BatchStamps;
import io.levee.leveldb.commit.Committer;
import io.levee.leveldb.engine.log.LogHistory;
import io.levee.store.ArchiveStatus;
import io.levee.store.StoreException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The archive of one opening of a store. A commit only adds a record to its batch ({@link
 * Stamper}), and the engine keeps the log until that record says it is archived.
 *
 * <p>One thread copies commits ({@link CommitShipper}), and one writes bases and applies the
 * retention ({@link BaseKeeper}). Both can hang with the archive's disk, so they hold nothing that
 * the store needs, and a third thread reports on them.
 */
public final class Archiver {

  private static final Duration CLOSE_TIME = Duration.ofSeconds(5);
  private static final long CLOSE_CHECK_NANOS = 1_000_000_000L;
  private static final long LAG_WARNING_MILLIS = 30_000;
  private static final long POLL_MILLIS = 50;

  private final ArchiveOptions options;
  private final Engine engine;
  private final LogHistory history;
  private final InstantSource clock;
  private final Stamper stamper;
  private final UUID storeId;
  private final Path directory;

  // Set by start.
  private ArchivedStore store;
  private CommitShipper shipper;
  private ArchiveScrubber scrubber;
  private ArchiveTask commits;
  private ArchiveTask bases;
  private List<ArchiveTask> tasks = List.of();

  // For the watching thread.
  private long commitAtLastWatch;
  private boolean lagging;

  /** Reads where the last opening stopped. Call it before the first commit. */
  public Archiver(ArchiveOptions options, Engine engine, long commitNumber, InstantSource clock) {
    this.options = options;
    this.engine = engine;
    this.clock = clock;
    directory = options.directory().toAbsolutePath();
    history =
        engine
            .service(LogHistory.class)
            .orElseThrow(() ->
                new IllegalArgumentException(
                    "An archive needs Levee's own engine, opened with the engineOptions() of the same store options."));
    stamper =
        new Stamper(
            WriterIdentity.ownRecord(engine, history.directory()),
            commitNumber,
            WriterIdentity.of(engine, history.directory()),
            clock);
    storeId = ArchivePresence.storeId(engine);
  }

  /** Refuses an archive in or above the store's directory, without touching the archive's disk. */
  public static void requireOutside(Path store, ArchiveOptions options) {
    Path archive = options.directory().toAbsolutePath().normalize();
    Path home = store.toAbsolutePath().normalize();
    if (archive.startsWith(home) || home.startsWith(archive)) {
      throw new StoreException(
          StoreException.Code.DIRECTORY_UNUSABLE,
          "The archive %s %s the store in %s. Give it a directory of its own."
              .formatted(
                  options.directory(), archive.startsWith(home) ? "is inside" : "contains", store));
    }
  }

  /** For the committer. */
  public BatchStamps stamps() {
    return stamper;
  }

  /** Starts the threads. Call it before the first commit. */
  public void start(Committer committer, long reserveBytes, Optional<Path> home) {
    store =
        new ArchivedStore(
            engine,
            history,
            committer,
            stamper,
            clock,
            home.orElse(history.directory()),
            directory);
    ArchiveDisk disk = new ArchiveDisk(store, storeId, reserveBytes);
    shipper = new CommitShipper(store, disk);
    scrubber = new ArchiveScrubber(store, disk);
    scrubber.start();
    BaseKeeper keeper =
        new BaseKeeper(store, disk, options, storeId, scrubber, shipper::hasLossAhead);
    bases = new ArchiveTask("levee-archive-bases", store, true, keeper::step);
    commits = new ArchiveTask("levee-archive-commits", store, false, shipper::ship);
    tasks =
        List.of(commits, bases, new ArchiveTask("levee-archive-watch", store, false, this::watch));
    tasks.forEach(ArchiveTask::start);
  }

  private void watch() {
    shipper.watch();
    ArchiveStatus status = status();
    boolean behind =
        status.lagMillis() >= LAG_WARNING_MILLIS && commitAtLastWatch > 0; // not at the start
    if (behind && !lagging) {
      log.warn(
          "The archive in {} is {} s and {} commits behind. The store keeps {} bytes of log for it. Check that disk.",
          directory,
          status.lagMillis() / 1000,
          status.lagCommits(),
          status.backlogBytes());
    } else if (lagging && !behind) {
      log.info("The archive in {} has caught up.", directory);
    }
    lagging = behind;
    long commit = store.confirmedCommit();
    boolean idle = commit == commitAtLastWatch;
    commitAtLastWatch = commit;
    if (idle && stamper.isOutOfDate()) {
      store.sync(); // or nothing tells the engine and the other nodes what they may free
    }
  }

  /** Does not block. */
  public ArchiveStatus status() {
    return ArchiveProgress.status(
        stamper.progress().reported(),
        store.confirmedCommit(),
        clock.millis(),
        history.retainedBytes().getAsLong(),
        commits.error().isEmpty() ? bases.error() : commits.error());
  }

  /** Waits until the archive can restore every commit that was confirmed before the call. */
  public boolean await(Duration timeout) throws InterruptedException {
    return await(timeout, () -> false);
  }

  private boolean await(Duration timeout, BooleanSupplier hopeless) throws InterruptedException {
    long commit = store.confirmedCommit();
    long began = System.nanoTime();
    long limit = TimeUnit.NANOSECONDS.convert(timeout);
    commits.wake();
    while (true) {
      long left = TimeUnit.NANOSECONDS.toMillis(limit - (System.nanoTime() - began));
      if (store.progress.await(commit, Math.min(left, POLL_MILLIS))) {
        return true;
      }
      if (left <= 0 || commits.hasEnded() || bases.hasEnded() || hopeless.getAsBoolean()) {
        return false;
      }
      if (status().error().isEmpty() && !store.progress.isChecked()) {
        commits.wake(); // a base waits for the commits that were made beside it
        bases.wake();
      }
    }
  }

  /**
   * Archives what is left, unless that takes long, and stops. Call it when no more commits are
   * admitted, and before the committer stops.
   */
  public void stop() {
    if (store == null) {
      return;
    }
    boolean interrupted = Thread.interrupted();
    try {
      drain();
      store.stop();
      tasks.forEach(ArchiveTask::wake);
      for (ArchiveTask task : tasks) {
        task.awaitEnd(TimeUnit.MILLISECONDS.toNanos(500));
      }
    } catch (InterruptedException e) {
      interrupted = true;
    } finally {
      scrubber.stop();
      store.stop();
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Whether a close has nothing to gain from waiting. Listing a large archive takes long. */
  private boolean isDrained(long waitedNanos) {
    ArchiveStatus status = status();
    return status.lagCommits() > 0
        ? !commits.error().isEmpty()
        : !bases.error().isEmpty()
            || (status.restorable()
                && store.progress.skips() == 0
                && waitedNanos >= CLOSE_CHECK_NANOS);
  }

  private void drain() throws InterruptedException {
    try {
      store.sync(); // completes the commits that are queued
    } catch (StoreException e) {
      log.debug("The next opening archives the last commits.", e);
      return;
    }
    long began = System.nanoTime();
    boolean checked = await(CLOSE_TIME, () -> isDrained(System.nanoTime() - began));
    if (!checked && store.isRunning() && (status().lagCommits() > 0 || !status().restorable())) {
      log.warn(
          "The store closes before the archive in {} can restore commit {}. The next opening with this archive continues it.",
          directory,
          store.confirmedCommit());
    }
  }
}
