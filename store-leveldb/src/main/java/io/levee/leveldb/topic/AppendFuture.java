package io.levee.leveldb.topic;

import io.levee.store.Receipt;
import io.levee.store.topic.Appended;
import java.util.concurrent.CompletableFuture;

/**
 * The answer of a commit that appends messages, with their positions in place of the receipt. It
 * fails with the same exception, and cancelling it cancels the commit.
 */
final class AppendFuture extends CompletableFuture<Appended> {

  private final CompletableFuture<Receipt> commit;

  AppendFuture(CompletableFuture<Receipt> commit, Appended appended) {
    this.commit = commit;
    CompletableFuture<Receipt> unused =
        commit.whenComplete(
            (receipt, failure) -> {
              if (failure == null) {
                complete(appended);
              } else {
                completeExceptionally(failure);
              }
            });
  }

  @Override
  public boolean cancel(boolean mayInterrupt) {
    return commit.cancel(mayInterrupt);
  }
}
