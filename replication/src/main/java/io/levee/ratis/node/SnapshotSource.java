package io.levee.ratis.node;

import io.levee.engine.Batch;
import io.levee.leveldb.engine.LogRetention;
import io.levee.ratis.control.ControlException;
import io.levee.ratis.control.SnapshotReceiver;
import io.levee.ratis.directory.MemberList;
import io.levee.ratis.log.ReplicaStore;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** Streams the store to another node from one scan, so it needs no disk space here. */
final class SnapshotSource {

  private static final int MESSAGE_BYTES = 512 << 10;

  /** A healthy archive needs two seconds. A failing one must not keep a node from healing. */
  private static final long ARCHIVE_WAIT_NANOS = 4_000_000_000L;

  private final ReplicaStore store;
  private final Supplier<MemberList> members;
  private final Optional<LogRetention> archive;
  private volatile boolean stopped;

  SnapshotSource(ReplicaStore store, Supplier<MemberList> members, Optional<LogRetention> archive) {
    this.archive = archive;
    this.store = store;
    this.members = members;
  }

  void send(SnapshotReceiver receiver) {
    AtomicLong lastCommit = new AtomicLong();
    Batch batch = new Batch();
    boolean whole =
        store.scanAll(
            entry -> {
              commits().ifPresent(commits -> lastCommit.set(commits.written()));
              receiver.begin(entry, members.get().toBytes());
            },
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
    awaitArchived(lastCommit.get());
    receiver.entries(batch);
  }

  /** The receiver gets no log of these commits, so as the next leader it could not archive them. */
  private void awaitArchived(long commit) {
    long began = System.nanoTime();
    while (!stopped
        && commits().filter(commits -> commits.archived() < commit).isPresent()
        && System.nanoTime() - began < ARCHIVE_WAIT_NANOS) {
      LockSupport.parkNanos(20_000_000);
    }
  }

  private Optional<LogRetention.Commits> commits() {
    return archive.flatMap(rule -> store.engine().get(rule.key()).flatMap(rule::read));
  }

  void stop() {
    stopped = true;
  }
}
