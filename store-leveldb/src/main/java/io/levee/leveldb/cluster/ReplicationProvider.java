package io.levee.leveldb.cluster;

import io.levee.leveldb.StoreOptions;
import io.levee.store.Internal;
import io.levee.store.cluster.ClusterAdmin;
import io.levee.store.cluster.ClusterOptions;
import io.levee.store.cluster.ReplicaOptions;
import java.nio.file.Path;
import java.util.function.Consumer;

/** What the replication module provides through {@link java.util.ServiceLoader}. */
@Internal
public interface ReplicationProvider {

  /** As {@link Replica#start}. */
  Replica start(Path directory, ReplicaOptions replica, StoreOptions store);

  /** As {@link Cluster#admin}. */
  ClusterAdmin admin(ClusterOptions options);

  /** As {@link Cluster#detach}. */
  long detach(Path directory, StoreOptions options, Consumer<String> onLoss);
}
