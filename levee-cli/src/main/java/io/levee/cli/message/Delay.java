package io.levee.cli.message;

import io.levee.store.DelayedJob;
import io.levee.store.Destination;
import io.levee.store.Position;
import io.levee.store.StoreTransaction;
import io.levee.store.topic.DelayedAppend;

/**
 * Why a message is not available yet. It holds only plain keys, so its operations work on any
 * opening of the store. Their outcome is {@code ABSENT} if the wait has ended since it was read.
 */
public sealed interface Delay {

  void cancel(StoreTransaction transaction);

  void runNow(StoreTransaction transaction);

  /** A delayed job of a queue. */
  record Job(Destination queue, DelayedJob.Key key) implements Delay {
    @Override
    public void cancel(StoreTransaction transaction) {
      transaction.cancelJob(queue, key);
    }

    @Override
    public void runNow(StoreTransaction transaction) {
      transaction.runJobNow(queue, key);
    }
  }

  /** A message of a queue that waits for a retry. */
  record Retry(Position position) implements Delay {
    @Override
    public void cancel(StoreTransaction transaction) {
      transaction.cancelRetry(position);
    }

    @Override
    public void runNow(StoreTransaction transaction) {
      transaction.retryNow(position);
    }
  }

  /** A delayed message of a log topic. */
  record Append(DelayedAppend append) implements Delay {
    @Override
    public void cancel(StoreTransaction transaction) {
      transaction.cancel(append);
    }

    @Override
    public void runNow(StoreTransaction transaction) {
      transaction.appendNow(append);
    }
  }
}
