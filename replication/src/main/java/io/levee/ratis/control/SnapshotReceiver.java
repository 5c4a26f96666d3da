package io.levee.ratis.control;

import io.levee.engine.Batch;
import io.levee.ratis.log.EntryId;

/** Receives a copy of a store. It is complete if the call that streams it returns. */
public interface SnapshotReceiver {

  /**
   * Called first.
   *
   * @param entry the last log entry that the copy contains
   * @param configuration the members at that entry, as Ratis stores them
   */
  void begin(EntryId entry, byte[] configuration);

  /** The next keys and values, in key order. The batch is reused after the call. */
  void entries(Batch batch);
}
