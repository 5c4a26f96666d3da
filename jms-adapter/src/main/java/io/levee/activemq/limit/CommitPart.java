package io.levee.activemq.limit;

import io.levee.store.StoreTransaction;

/** Operations that join a commit which another thread may submit. */
public interface CommitPart {

  /** Runs again if the store refuses the commit for another part. */
  void write(StoreTransaction transaction);

  /**
   * Runs once, perhaps on the store's committing thread, so it must not block.
   *
   * @param failure null if the commit is written
   */
  void ended(Throwable failure);

  /** After the commit, waits until the broker shows what it has added. */
  default void awaitVisible() {}
}
