package io.levee.ratis.node;

import io.levee.ratis.directory.RaftFiles;
import io.levee.ratis.directory.RaftFiles.Segment;
import io.levee.ratis.log.EntryId;
import io.levee.ratis.log.ReplicaStore;
import java.io.IOException;
import java.util.List;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Bounds the Raft log, whether or not a peer is down. Ratis's own trigger counts entries, whose
 * size varies here from 200 bytes to 1 MiB.
 */
final class LogPurger {

  /** Ratis keeps about 100 bytes of heap per entry in the log. */
  private static final long MAX_ENTRIES = 200_000;

  /** Holds may take a quarter of the heap. */
  private static final long MAX_HELD_ENTRIES =
      Math.max(MAX_ENTRIES, Runtime.getRuntime().maxMemory() / 400);

  private final ReplicaStore store;
  private final RaftFiles files;
  private final long retentionBytes;
  private volatile long logBytes;

  LogPurger(ReplicaStore store, RaftFiles files, long retentionBytes) {
    this.store = store;
    this.files = files;
    this.retentionBytes = retentionBytes;
  }

  /** As of the last {@link #run}. */
  long logBytes() {
    return logBytes;
  }

  /**
   * Purges whole segments beyond the retention.
   *
   * @param limit the last index that may be purged
   * @param held the last index that no other node needs
   */
  void run(RaftLog log, long limit, long held) throws IOException {
    List<Segment> segments = files.segments();
    long bytes = segments.stream().mapToLong(Segment::bytes).sum();
    logBytes = bytes;
    long newest = log.getNextIndex() - 1;
    long allowed = Math.min(limit, store.applied().index());
    long purge = -1;
    allowed = Math.min(allowed, Math.max(held, newest - MAX_HELD_ENTRIES));
    for (Segment segment : segments.subList(0, Math.max(0, segments.size() - 1))) {
      long last = segment.lastIndex().orElse(Long.MAX_VALUE);
      bytes -= segment.bytes();
      if (last > allowed || (bytes < retentionBytes && newest - last < MAX_ENTRIES)) {
        break;
      }
      purge = last;
    }
    TermIndex entry = purge < 0 ? null : log.getTermIndex(purge);
    if (entry != null) {
      if (purge > store.snapshot().index()) {
        store.takeSnapshot(new EntryId(entry.getTerm(), purge));
      }
      // Ratis logs a failure and reports it to the state machine.
      var _ = log.purge(purge);
    }
  }
}
