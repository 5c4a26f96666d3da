package io.levee.leveldb.engine.log;

import io.levee.leveldb.engine.directory.PositionalFile;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Syncs in the background while the chunks of a large body arrive, so that little is left for the
 * next commit's own sync. It confirms nothing. Used under the log's lock.
 */
final class BackgroundSync {

  static final int MIN_RECORD_BYTES = 64 << 10;
  static final int INTERVAL_BYTES = 2 << 20;

  private static final Logger LOG = LoggerFactory.getLogger(BackgroundSync.class);

  private PendingRecord sync; // null if none is outstanding
  private Thread thread;
  private long waitingBytes;

  /** Notes an unsynced record that ends at {@code end}. Throws if a background sync has failed. */
  void written(PositionalFile segment, LogPosition end, int bytes) throws IOException {
    if (sync != null && !thread.isAlive()) {
      awaitSync();
    }
    waitingBytes += bytes >= MIN_RECORD_BYTES ? bytes : 0;
    if (sync == null && waitingBytes >= INTERVAL_BYTES) {
      waitingBytes = 0;
      PendingRecord started = new PendingRecord(end, Optional.of(segment), List.of());
      // A sync of this channel would hold a virtual thread's carrier.
      thread = Thread.ofPlatform().daemon().name("levee-background-sync").start(() -> run(started));
      sync = started;
    }
  }

  private static void run(PendingRecord record) {
    try {
      record.awaitSyncs();
    } catch (IOException e) {
      LOG.debug("A background sync has failed. The next write or sync reports that.", e);
    }
  }

  /**
   * Call before each other sync of the segment's descriptor. The kernel reports an error once, so
   * that sync could succeed although data is lost.
   */
  void finish() throws IOException {
    waitingBytes = 0;
    if (sync != null) {
      awaitSync();
    }
  }

  private void awaitSync() throws IOException {
    sync.awaitSyncs();
    sync = null;
  }
}
