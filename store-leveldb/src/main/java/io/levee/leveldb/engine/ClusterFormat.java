package io.levee.leveldb.engine;

import io.levee.store.Internal;

/** The {@linkplain io.levee.engine.Engine#service service} of an engine that replicates. */
@Internal
@FunctionalInterface
public interface ClusterFormat {

  /** Returns the newest replication format that every member understands. Does not block. */
  int current();
}
