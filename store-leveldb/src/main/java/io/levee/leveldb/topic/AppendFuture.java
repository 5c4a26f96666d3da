package io.levee.leveldb.topic;

import io.levee.leveldb.commit.HeapReserve;
import io.levee.store.Receipt;
import io.levee.store.topic.Appended;
import java.util.concurrent.CompletableFuture;

/**
 * The future of an append. It returns the messages' positions instead of the commit's receipt, and
 * fails with the commit's exception. Cancelling it cancels the commit.
 */
final class AppendFuture extends CompletableFuture<Appended> {

  private final CompletableFuture<Receipt> commit;

  AppendFuture(CompletableFuture<Receipt> commit, Appended appended) {
    this.commit = commit;
    // whenComplete would wrap each failure in a new exception, also when the heap is full.
    CompletableFuture<Boolean> unused =
        commit.handle((receipt, failure) -> failure == null ? complete(appended) : fail(failure));
  }

  /** The JDK runs a stage only once, so this one must outlast a full heap itself. */
  private boolean fail(Throwable failure) {
    while (true) {
      try {
        return completeExceptionally(failure);
      } catch (OutOfMemoryError stillFull) {
        HeapReserve.releaseAndPause();
      }
    }
  }

  @Override
  public boolean cancel(boolean mayInterrupt) {
    return commit.cancel(mayInterrupt);
  }
}
