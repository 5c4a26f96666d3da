package io.levee.ratis.node;

import io.levee.engine.Batch;
import io.levee.ratis.control.ControlException;
import io.levee.ratis.control.SnapshotReceiver;
import io.levee.ratis.directory.MemberList;
import io.levee.ratis.log.ReplicaStore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** Streams the store to another node from one scan, so it needs no disk space here. */
final class SnapshotSource {

  private static final int MESSAGE_BYTES = 512 << 10;

  private final ReplicaStore store;
  private final Supplier<MemberList> members;
  private final LogHolds holds;
  private volatile boolean stopped;

  SnapshotSource(ReplicaStore store, Supplier<MemberList> members, LogHolds holds) {
    this.store = store;
    this.members = members;
    this.holds = holds;
  }

  /** Holds the log too, because a receiver of replication format 1 does not ask for that. */
  void send(SnapshotReceiver receiver) {
    AtomicLong index = new AtomicLong();
    boolean done = false;
    try {
      Batch batch = new Batch();
      boolean whole =
          store.scanAll(
              entry -> {
                index.set(entry.index());
                holds.renew(receiver, entry.index());
                receiver.begin(entry, members.get().toBytes());
              },
              (key, value) -> {
                batch.put(key, value);
                if (batch.sizeBytes() >= MESSAGE_BYTES) {
                  receiver.entries(batch);
                  batch.clear();
                  holds.renew(receiver, index.get());
                }
                return !stopped;
              });
      if (!whole) {
        throw new ControlException("The node was stopped.");
      }
      receiver.entries(batch);
      done = true;
    } finally {
      if (!done) {
        holds.release(receiver);
      }
    }
  }

  void stop() {
    stopped = true;
  }
}
