package io.levee.ratis.node;

import io.levee.engine.Engine;
import io.levee.ratis.control.ControlException;
import io.levee.ratis.log.Command;
import io.levee.ratis.log.EntryId;
import io.levee.ratis.log.ReplicaStore;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** A leader's log over a real store, whose entries commit when the test says so. Thread-safe. */
final class ManualRaft {

  static final long TERM = 3;

  private record Entry(ByteBuffer data, CompletableFuture<Long> reply) {}

  private final ReplicaStore store;
  private final Queue<Entry> uncommitted = new ArrayDeque<>();
  private long index = -1;
  private int mostUncommitted;
  private boolean holding = true;
  private boolean refuseNext;

  ManualRaft(Engine local) {
    ReplicaStore.format(local, new UUID(1, 2));
    store = ReplicaStore.of(local).orElseThrow();
  }

  /** As {@link RaftNode#submit}. */
  synchronized CompletableFuture<Long> submit(Command command) {
    if (refuseNext) {
      refuseNext = false;
      return CompletableFuture.failedFuture(new ControlException("The leader is stepping down."));
    }
    Entry entry = new Entry(ByteBuffer.wrap(command.toBytes()), new CompletableFuture<>());
    uncommitted.add(entry);
    mostUncommitted = Math.max(mostUncommitted, uncommitted.size());
    if (!holding) {
      commitNext();
    }
    return entry.reply();
  }

  synchronized void refuseNext() {
    refuseNext = true;
  }

  /** True from {@link #refuseNext} until the refusal. */
  synchronized boolean willRefuse() {
    return refuseNext;
  }

  synchronized int mostUncommitted() {
    return mostUncommitted;
  }

  synchronized int uncommitted() {
    return uncommitted.size();
  }

  synchronized void commitNext() {
    Entry entry = uncommitted.remove();
    Command command = Command.parse(entry.data());
    store.apply(new EntryId(TERM, ++index), Optional.of(command));
    entry.reply().complete(index);
  }

  /** Fails the oldest entry's reply, as a leader does that steps down. */
  synchronized void failNext() {
    uncommitted.remove().reply().completeExceptionally(new ControlException("Not the leader."));
  }

  synchronized void hold() {
    holding = true;
  }

  /** Commits all entries, and later ones as they come. */
  synchronized void release() {
    holding = false;
    while (!uncommitted.isEmpty()) {
      commitNext();
    }
  }
}
