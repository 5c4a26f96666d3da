package io.levee.leveldb.commit;

import io.levee.store.Receipt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * What a commit is answered with. It can be cancelled until the committing thread takes the commit:
 * either that thread has it or nobody, so that nothing is written that was taken back.
 */
final class Answer extends CompletableFuture<Receipt> {

  private final AtomicBoolean decided = new AtomicBoolean();

  /** Whether the commit goes on. Asked once, by the committing thread. */
  boolean begin() {
    return decided.compareAndSet(false, true);
  }

  @Override
  public boolean cancel(boolean mayInterrupt) {
    return decided.compareAndSet(false, true) && super.cancel(mayInterrupt);
  }
}
