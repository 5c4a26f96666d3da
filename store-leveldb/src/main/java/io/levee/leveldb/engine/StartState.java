package io.levee.leveldb.engine;

import io.levee.engine.IndexType;
import io.levee.store.Internal;

/** What an engine found when it opened; a {@linkplain io.levee.engine.Engine#service service}. */
@Internal
public record StartState(IndexType index, LastStop lastStop) {

  /** How the store's files were left. */
  public enum LastStop {
    /** The store is new. */
    NONE,
    /** It was closed. */
    CLEAN,
    /** Its process was killed, or the store had failed. */
    UNCLEAN
  }
}
