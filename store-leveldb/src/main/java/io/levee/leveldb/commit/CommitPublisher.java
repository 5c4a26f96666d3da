package io.levee.leveldb.commit;

import io.levee.leveldb.change.EntryOutlines;
import io.levee.leveldb.change.Image;
import io.levee.leveldb.measure.Measures;
import io.levee.leveldb.plan.draft.PendingView;
import io.levee.leveldb.visible.Visible;
import io.levee.store.Receipt;
import io.levee.store.worker.ConsumerLog;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Finishes a confirmed group: runs the {@code beforeVisible} actions, shows readers the new state,
 * and then completes the futures. Called for one group at a time, in log order.
 */
final class CommitPublisher {

  private final Visible visible;
  private final EntryOutlines outlines;
  private final PendingView.KeyObserver observer;
  private final Measures measures;
  private volatile long commitNumber;
  private volatile long syncedCommitNumber;

  CommitPublisher(
      Visible visible, Image image, PendingView.KeyObserver observer, Measures measures) {
    this.visible = visible;
    this.outlines = image.outlines();
    this.observer = observer;
    this.measures = measures;
    this.commitNumber = image.head().commitNumber();
    this.syncedCommitNumber = commitNumber; // an opening syncs what it replays
  }

  /** The number of the last confirmed batch. Thread-safe. */
  long commitNumber() {
    return commitNumber;
  }

  long syncedCommitNumber() {
    return syncedCommitNumber;
  }

  void publish(CommitGroup.Written group) {
    List<PlannedCommit> planned = group.planned();
    WrittenKeys writtenKeys = group.keys();
    if (group.durable()) {
      syncedCommitNumber = group.commitNumber();
    }
    commitNumber = group.commitNumber();
    if (!writtenKeys.isEmpty()) {
      outlines.batchVisible();
    }
    List<Runnable> completions = new ArrayList<>(planned.size());
    for (PlannedCommit each : planned) {
      completions.add(callBeforeVisible(each, new Receipt(commitNumber, each.outcomes())));
    }
    visible.listener().ifPresent(queues -> writtenKeys.forEach(queues::beforeVisible));
    visible.publish(group.update(), group.durable());
    // After publishing, so that an observer can read the keys it is notified of.
    writtenKeys.forEach(observer);
    visible.listener().ifPresent(queues -> writtenKeys.forEach(queues::keyWritten));
    measure(planned);
    completions.forEach(Runnable::run);
  }

  private void measure(List<PlannedCommit> planned) {
    long now = System.nanoTime();
    for (PlannedCommit each : planned) {
      Commit commit = each.commit();
      if (!(each.refusal() instanceof StagedCommits.StagingNeeded)) { // it comes again
        measures.completed(commit.begunNanos(), now, commit.grows(), each.refusal());
      }
    }
  }

  private static Runnable callBeforeVisible(PlannedCommit planned, Receipt receipt) {
    CompletableFuture<Receipt> future = planned.commit().future();
    if (planned.refusal() != null) {
      return () -> future.completeExceptionally(planned.refusal());
    }
    try {
      planned.commit().beforeVisible().accept(receipt);
      return () -> future.complete(receipt);
    } catch (RuntimeException | Error e) {
      IllegalStateException wrapped =
          new IllegalStateException(
              "beforeVisible threw; the transaction is committed: " + receipt, e);
      // The caller of an asynchronous commit may never look at its future.
      ConsumerLog.warn("A beforeVisible action threw " + e + ". The transaction is committed.", e);
      return () -> future.completeExceptionally(wrapped);
    }
  }
}
