package io.levee.leveldb.commit;

import io.levee.store.Receipt;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The result of a commit. It can be cancelled until the writer takes the commit. Only one of the
 * two succeeds, so a cancelled commit is never written.
 */
final class CommitFuture extends CompletableFuture<Receipt> {

  private final AtomicBoolean decided = new AtomicBoolean();

  /** Claims the commit, or returns false if it was cancelled. Called once, by the writer. */
  boolean begin() {
    return decided.compareAndSet(false, true);
  }

  /** Waits for the receipt or the refusal. */
  void awaitUninterruptibly() {
    handle((receipt, refusal) -> receipt).join();
  }

  @Override
  public boolean cancel(boolean mayInterrupt) {
    return decided.compareAndSet(false, true) && completeExceptionally(new Cancelled());
  }

  /** Has no stack trace, because a broker cancels a commit for each message that is consumed. */
  private static final class Cancelled extends CancellationException {
    private static final long serialVersionUID = 1L;

    Cancelled() {
      super("The commit was cancelled before it started. Nothing was changed.");
    }

    @Override
    public Throwable fillInStackTrace() {
      return this;
    }
  }
}
