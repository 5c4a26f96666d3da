package io.levee.leveldb.topic;

import io.levee.leveldb.heap.OomSafeFuture;
import io.levee.store.Receipt;
import io.levee.store.topic.Appended;
import java.util.concurrent.CompletableFuture;

/**
 * The future of an append. It returns the messages' positions instead of the commit's receipt, and
 * fails with the commit's exception. Cancelling it cancels the commit.
 */
final class AppendFuture extends OomSafeFuture<Appended> {

  private final CompletableFuture<Receipt> commit;

  AppendFuture(CompletableFuture<Receipt> commit, Appended appended) {
    this.commit = commit;
    var _ = commit.handle((receipt, failure) -> end(appended, failure));
  }

  @Override
  public boolean cancel(boolean mayInterrupt) {
    return commit.cancel(mayInterrupt);
  }
}
