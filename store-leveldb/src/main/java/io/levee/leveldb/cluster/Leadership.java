package io.levee.leveldb.cluster;

import io.levee.leveldb.LevelDbMessageStore;
import java.util.concurrent.CompletionStage;

/** The store of a {@link Replica} for as long as that node is the leader. Thread-safe. */
public interface Leadership extends AutoCloseable {

  /**
   * Returns the open store. When the leadership has ended, its commits fail with {@code
   * TAKEN_OVER}. Such a commit may still take effect on the next leader.
   */
  LevelDbMessageStore store();

  /** Returns the Raft term in which this node leads. */
  long term();

  /**
   * Returns whether the store is open and this node still leads, as far as it knows. A leader that
   * is cut off finds out within three election timeouts, and confirms no commit meanwhile.
   */
  boolean isValid();

  /**
   * Asks a majority whether this node still leads, at the cost of a commit. Reads are local, so a
   * leader that is cut off can return old data. If this call returns, the reads before it were
   * current.
   *
   * @throws io.levee.store.StoreException {@code TAKEN_OVER} otherwise
   */
  void confirm();

  /**
   * Completes with the reason when {@link #isValid} becomes false. Dependent actions run on a
   * thread of their own and may block.
   */
  CompletionStage<String> ended();

  /** Closes the store, which ends the leadership. The node keeps running. */
  @Override
  void close();
}
