package io.levee.leveldb.commit;

import io.levee.engine.WritePipeline.PendingWrite;
import io.levee.leveldb.heap.HeapReserve;
import io.levee.leveldb.visible.Visible;
import io.levee.store.StoreException;
import java.util.List;
import java.util.OptionalLong;

/**
 * The commits that share one batch, from the queue until their futures are complete. Every group
 * ends in {@link #finish} or {@link #fail}, and neither throws. Used by one thread at a time.
 */
final class CommitGroup {

  /**
   * The result of writing a group. It refers to nothing that the next group changes.
   *
   * @param keys the keys of its batch; none if the group changed nothing
   * @param durable whether it and all earlier groups are synced once it is confirmed
   * @param syncBegunNanos when its write began, if that write waits for a sync
   */
  record Written(
      List<PlannedCommit> planned,
      Visible.Update update,
      WrittenKeys keys,
      long commitNumber,
      boolean durable,
      PendingWrite write,
      OptionalLong syncBegunNanos) {}

  private static final long NO_TICKET = 0;

  private final GroupPipeline pipeline;
  private final CommitPublisher publisher;
  private final FailStop failStop;
  private List<Commit> commits = List.of();
  private Written written;
  private long ticket = NO_TICKET;

  /** Create the group before taking its commits, so that a failed allocation loses none. */
  CommitGroup(GroupPipeline pipeline, CommitPublisher publisher, FailStop failStop) {
    this.pipeline = pipeline;
    this.publisher = publisher;
    this.failStop = failStop;
  }

  void take(List<Commit> taken) {
    commits = taken;
  }

  List<Commit> commits() {
    return commits;
  }

  int syncCount() {
    int syncs = 0;
    for (Commit commit : commits) {
      syncs += commit.isSync() ? 1 : 0;
    }
    return syncs;
  }

  boolean isLarge() {
    long bytes = 0;
    for (Commit commit : commits) {
      bytes += commit.weightBytes();
    }
    return bytes >= CommitQueue.LARGE_GROUP_BYTES;
  }

  /** Enters the pipeline if the write is {@code pipelined}, and otherwise finishes the group. */
  void written(Written result, boolean pipelined) {
    written = result;
    if (pipelined) {
      ticket = pipeline.enter();
    } else {
      finish();
    }
  }

  /** Whether {@link #finish} has yet to be called. All later groups wait for that. */
  boolean isInPipeline() {
    return ticket != NO_TICKET;
  }

  /** Syncs concurrently with other groups, and then publishes in log order. */
  void finish() {
    try {
      publish(confirm());
      leavePipeline();
    } catch (RuntimeException | Error e) {
      fail(e);
    }
  }

  /** Returns the time of the confirmation. */
  private long confirm() {
    try {
      written.write().confirm();
      return System.nanoTime();
    } finally {
      awaitTurn(); // also after a failure, which must not fail the earlier groups
    }
  }

  private void publish(long confirmedNanos) {
    failStop.requireNoFailure(); // even a group that wrote nothing was planned on the earlier ones
    if (written.syncBegunNanos().isPresent()) {
      pipeline.synced(written.syncBegunNanos().getAsLong(), confirmedNanos);
    }
    publisher.publish(written);
  }

  /**
   * Stops the store, and fails the commits that have no result yet. Every step can be repeated, and
   * is if the heap runs out.
   */
  void fail(Throwable cause) {
    while (true) {
      try {
        StoreException failure = failStop.stop(cause);
        awaitTurn();
        for (Commit commit : commits) {
          commit.future().completeExceptionally(failure);
        }
        leavePipeline();
        return;
      } catch (OutOfMemoryError stillFull) {
        HeapReserve.releaseAndPause();
      }
    }
  }

  private void awaitTurn() {
    if (isInPipeline()) {
      pipeline.awaitTurn(ticket);
    } else {
      pipeline.awaitEmpty();
    }
  }

  private void leavePipeline() {
    if (isInPipeline()) {
      pipeline.leave(ticket);
      ticket = NO_TICKET;
    }
  }
}
