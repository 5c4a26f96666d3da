package io.levee.leveldb.commit;

import io.levee.store.Receipt;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The result of a commit. It can be cancelled until the writer takes the commit. Only one of the
 * two succeeds, so a cancelled commit is never written.
 */
final class CommitFuture extends CompletableFuture<Receipt> {

  private final AtomicBoolean decided = new AtomicBoolean();

  /**
   * What the thread in {@link #awaitUninterruptibly} runs next; null if there is no such thread.
   */
  private final AtomicReference<List<Runnable>> delegated = new AtomicReference<>();

  /** Claims the commit, or returns false if it was cancelled. Called once, by the writer. */
  boolean begin() {
    return decided.compareAndSet(false, true);
  }

  /** Waits for the receipt or the refusal, and then runs what was {@link #delegate delegated}. */
  void awaitUninterruptibly() {
    try {
      delegated.set(List.of());
      handle((receipt, refusal) -> receipt).join();
    } finally {
      delegated.getAndSet(null).forEach(Runnable::run);
    }
  }

  /** Whether a thread is in {@link #awaitUninterruptibly}. Such a future has no callbacks. */
  boolean isAwaited() {
    return delegated.get() != null;
  }

  /**
   * Has the waiting thread run {@code tasks} when it wakes. Called at most once, before completion.
   *
   * @return false if no thread waits; the tasks are then left to the caller
   */
  boolean delegate(List<Runnable> tasks) {
    List<Runnable> none = delegated.get();
    return none != null && delegated.compareAndSet(none, tasks);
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
