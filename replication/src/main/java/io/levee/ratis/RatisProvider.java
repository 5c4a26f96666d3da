package io.levee.ratis;

import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.cluster.Replica;
import io.levee.leveldb.cluster.ReplicationProvider;
import io.levee.ratis.admin.Detach;
import io.levee.ratis.admin.RatisClusterAdmin;
import io.levee.ratis.node.RatisReplica;
import io.levee.store.cluster.ClusterAdmin;
import io.levee.store.cluster.ClusterOptions;
import io.levee.store.cluster.ReplicaOptions;
import java.nio.file.Path;
import java.util.function.Consumer;

/** The service that the store loads for replication. */
public final class RatisProvider implements ReplicationProvider {

  @Override
  public Replica start(Path directory, ReplicaOptions replica, StoreOptions store) {
    return RatisReplica.start(directory, replica, store);
  }

  @Override
  public ClusterAdmin admin(ClusterOptions options) {
    return new RatisClusterAdmin(options);
  }

  @Override
  public long detach(Path directory, StoreOptions options, Consumer<String> onLoss) {
    return Detach.run(directory, options, onLoss);
  }
}
