package io.levee.ratis.node;

import io.levee.engine.Batch;
import io.levee.ratis.control.ControlException;
import io.levee.ratis.control.SnapshotReceiver;
import io.levee.ratis.directory.RaftFiles;
import io.levee.ratis.log.EntryId;
import io.levee.ratis.log.ReplicaStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Streams the store to another node from one scan, so it needs no disk space here. */
final class SnapshotSource {

  private static final int MESSAGE_BYTES = 512 << 10;

  /** How long a receiver has to restart and catch up before its part of the log may go. */
  private static final long CATCH_UP_NANOS = TimeUnit.SECONDS.toNanos(60);

  /** A transfer that keeps the log after its entry from being purged. */
  private static final class Transfer {
    volatile long index = -1;
    volatile boolean done;
    volatile long doneNanos;
  }

  private final ReplicaStore store;
  private final RaftFiles files;
  private final Set<Transfer> transfers = ConcurrentHashMap.newKeySet();
  private volatile boolean stopped;

  SnapshotSource(ReplicaStore store, RaftFiles files) {
    this.store = store;
    this.files = files;
  }

  void send(SnapshotReceiver receiver) {
    Transfer transfer = new Transfer();
    transfers.add(transfer);
    try {
      Batch batch = new Batch();
      boolean whole =
          store.scanAll(
              entry -> begin(entry, transfer, receiver),
              (key, value) -> {
                batch.put(key, value);
                if (batch.sizeBytes() >= MESSAGE_BYTES) {
                  receiver.entries(batch);
                  batch.clear();
                }
                return !stopped;
              });
      if (!whole) {
        throw new ControlException("The node was stopped.");
      }
      receiver.entries(batch);
      transfer.doneNanos = System.nanoTime();
      transfer.done = true;
    } finally {
      if (!transfer.done) {
        transfers.remove(transfer);
      }
    }
  }

  private void begin(EntryId entry, Transfer transfer, SnapshotReceiver receiver) {
    transfer.index = entry.index();
    try {
      receiver.begin(entry, files.readConfiguration());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The last log index that no receiver needs. */
  long purgeLimit() {
    transfers.removeIf(each -> each.done && System.nanoTime() - each.doneNanos > CATCH_UP_NANOS);
    return transfers.stream().mapToLong(each -> each.index).min().orElse(Long.MAX_VALUE);
  }

  void stop() {
    stopped = true;
  }
}
