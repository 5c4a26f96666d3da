package io.levee.leveldb.commit;

import io.levee.engine.Batch;

/** Adds what an archive needs to the start of each batch. Called under the writer lock. */
public interface BatchStamps {

  /** For a store without an archive. */
  BatchStamps NONE = new BatchStamps() {};

  /** Begins the empty {@code batch} of a commit. */
  default void stamp(Batch batch, long commitNumber) {}

  /** Fills the empty {@code batch} of a sync, if the archive has progressed since the last one. */
  default void restamp(Batch batch) {}
}
