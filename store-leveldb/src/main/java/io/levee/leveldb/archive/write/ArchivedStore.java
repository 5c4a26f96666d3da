package io.levee.leveldb.archive.write;

import io.levee.engine.Engine;
import io.levee.leveldb.commit.Committer;
import io.levee.leveldb.commit.StoreGateway;
import io.levee.leveldb.engine.log.LogHistory;
import io.levee.leveldb.measure.StoreLog;
import io.levee.store.CommitDurability;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The running store as its archive sees it. No method touches the archive's disk. */
final class ArchivedStore {

  static final Logger log = LoggerFactory.getLogger(StoreLog.NAME);

  final Engine engine;
  final LogHistory history;
  final Stamper stamper;
  final ArchiveProgress progress;
  final InstantSource clock;

  /** The store's directory with its links unresolved: a broker's name is beside the link. */
  final Path home;

  final Path archive;
  private final Committer committer;

  /** Its own, because the store's refuses calls before the last commits are archived. */
  private final StoreGateway gateway;

  private volatile boolean stopped;

  ArchivedStore(
      Engine engine,
      LogHistory history,
      Committer committer,
      Stamper stamper,
      InstantSource clock,
      Path home,
      Path archive) {
    this.engine = engine;
    this.history = history;
    this.committer = committer;
    this.stamper = stamper;
    this.progress = stamper.progress();
    this.clock = clock;
    this.home = home;
    this.archive = archive;
    gateway = new StoreGateway(committer);
  }

  long confirmedCommit() {
    return committer.commitNumber();
  }

  /**
   * Returns a commit that no power cut can take back, and that is at least as new as every
   * confirmed one. The archive must not get ahead of what the next opening finds.
   */
  long syncedCommit() {
    long confirmed = confirmedCommit();
    if (committer.syncedCommitNumber() < confirmed) {
      sync();
    }
    return confirmed;
  }

  /** Syncs every commit that has been stamped, and records the archive's progress in the store. */
  void sync() {
    gateway.executeThroughInterrupts(List.of(), CommitDurability.SYNC);
  }

  /** Logs a gap, unless one is open already. */
  void reportGap(String reason) {
    if (progress.broken()) {
      log.error(
          "The archive in {} has a gap, because {}. Later commits can be restored once a new base backup is complete.",
          archive,
          reason);
    }
  }

  void stop() {
    stopped = true;
    gateway.close();
  }

  /** After a failure or a takeover, the next opening archives what is left. */
  boolean isRunning() {
    return !stopped && committer.failure().isEmpty();
  }

  /** Ends a long task of a store that has stopped. */
  void requireRunning() {
    gateway.requireOpen();
  }
}
