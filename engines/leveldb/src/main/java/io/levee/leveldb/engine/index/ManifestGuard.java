package io.levee.leveldb.engine.index;

import io.levee.leveldb.engine.directory.Epoch;
import java.io.IOException;
import java.nio.file.Files;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a failed sync of LevelDB's manifest safe. LevelDB only logs the error, and at once deletes
 * the logs and tables that the unsynced edit replaces. So the guard keeps {@link RetainedFiles} of
 * them, and releases those only when the {@link InfoLog} shows that no sync has failed.
 *
 * <p>A log callback could act before the deletion, but leveldbjni attaches LevelDB's thread for it
 * as a non-daemon thread, which keeps the JVM from exiting. RocksDB stops by itself.
 */
final class ManifestGuard {

  private static final Logger log = LoggerFactory.getLogger(ManifestGuard.class);

  private static final long POLL_NANOS = 200_000_000L;

  /** After this many failures in a row, replaced files no longer wait for the new links. */
  private static final int MAX_LINK_FAILURES = 10;

  private final Epoch epoch;
  private final RetainedFiles retained;
  private final Thread thread = new Thread(this::run, "levee-manifest-guard");
  private InfoLog infoLog;
  private volatile boolean closed;
  private boolean behind;
  private boolean warned;
  private int linkFailures;

  /** Retains the files of a database that is about to be opened, which also writes a manifest. */
  ManifestGuard(Epoch epoch) throws IOException {
    this.epoch = epoch;
    this.retained = RetainedFiles.startOver(epoch.fencedPath());
    thread.setDaemon(true);
    try {
      retained.retain(retained.listIndexFiles());
    } catch (IOException e) {
      postpone(e);
    }
  }

  /** Starts to watch the database, which is open now. */
  synchronized void start() throws IOException {
    infoLog = new InfoLog(epoch.fencedPath());
    check();
    thread.start();
  }

  /**
   * Retains new files and releases replaced ones.
   *
   * @throws IOException if a sync of the manifest has failed since the open, or that is unknown
   */
  synchronized void check() throws IOException {
    Set<String> live = null;
    boolean logged = infoLog.hasGrown();
    try {
      Set<String> listed = retained.listIndexFiles();
      // If a listing is not repeatable, it may have missed a compaction's inputs and its outputs.
      if (retain(listed)
          && (retained.areExactly(listed) || listed.equals(retained.listIndexFiles()))) {
        live = listed;
      }
    } catch (IOException e) {
      postpone(e);
    }
    // LevelDB logs a deletion before it happens, so the next poll looks once more.
    behind = live == null || logged || infoLog.hasGrown();
    requireSynced(); // after the listing: LevelDB logs the error before it deletes
    if (live != null) {
      try {
        releaseAllBut(live);
      } catch (IOException e) {
        postpone(e);
      }
    }
  }

  /** A link may be the last name of a file that somebody other than LevelDB has deleted. */
  private void releaseAllBut(Set<String> live) throws IOException {
    Set<String> needed = new HashSet<>(live);
    if (!infoLog.deletedFiles().containsAll(retained.numbersWithout(live))) {
      epoch.confirm(); // a new owner moves the files away
      for (String name : retained.restoreNeeded()) {
        needed.add(name);
        log.warn(
            "Another program has deleted {}. It was put back from {}, and nothing is lost.",
            epoch.files().resolve(name),
            RetainedFiles.DIRECTORY);
      }
    }
    retained.releaseAllBut(needed);
    infoLog.deletedFiles().retainAll(retained.numbersWithout(Set.of()));
  }

  /** Returns whether to release replaced files. A lasting failure must not fill the disk. */
  private boolean retain(Set<String> names) {
    try {
      boolean all = retained.retain(names);
      linkFailures = 0;
      return all;
    } catch (IOException e) {
      postpone(e);
      linkFailures = Math.min(linkFailures + 1, MAX_LINK_FAILURES);
      return linkFailures == MAX_LINK_FAILURES;
    }
  }

  private void requireSynced() throws IOException {
    Optional<String> error = infoLog.manifestError();
    if (error.isPresent()) {
      throw new IOException("its manifest could not be synced: " + error.get());
    }
  }

  private void postpone(IOException e) {
    behind = true;
    if (!warned && Files.isDirectory(epoch.mark())) {
      warned = true;
      log.warn(
          "Cannot update the hard links in {}: {}. Until that works, a power cut after a failed sync"
              + " may need 'levee repair'.",
          epoch.files().resolve(RetainedFiles.DIRECTORY),
          e.toString());
    }
  }

  private void run() {
    try {
      while (poll()) {
        Thread.interrupted(); // or parking would return at once
        LockSupport.parkNanos(this, POLL_NANOS);
      }
    } catch (IOException e) {
      log.debug("The index's next write fails or releases the retained files", e);
    }
  }

  private synchronized boolean poll() throws IOException {
    try {
      if (!closed && (behind || infoLog.hasGrown())) {
        check();
      }
    } catch (OutOfMemoryError e) {
      behind = true; // logging would need heap too; the next poll repeats the check
    }
    return !closed;
  }

  /** Called after the database is closed. Releases all files, unless a sync may have failed. */
  synchronized void close() {
    closed = true;
    LockSupport.unpark(thread);
    if (infoLog == null) {
      return;
    }
    try (InfoLog closing = infoLog) {
      if (closing.manifestError().isEmpty()) {
        releaseAllBut(retained.listIndexFiles());
        retained.releaseAll();
      }
    } catch (IOException e) {
      log.debug("The retained files stay until the next open", e);
    }
  }
}
