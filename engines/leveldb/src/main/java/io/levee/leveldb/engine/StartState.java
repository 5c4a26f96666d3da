package io.levee.leveldb.engine;

import io.levee.engine.IndexType;

/** What an engine found when it opened; a {@linkplain io.levee.engine.Engine#service service}. */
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
