package io.levee.leveldb.cluster;

import io.levee.leveldb.StoreOptions;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import io.levee.store.cluster.ClusterAdmin;
import io.levee.store.cluster.ClusterOptions;
import java.nio.file.Path;
import java.util.ServiceLoader;
import java.util.function.Consumer;

/** Administration of a replicated store. */
public final class Cluster {

  private Cluster() {}

  /**
   * Returns an admin client. It connects when it is used.
   *
   * @throws StoreException {@code CLUSTER_CONFIGURATION} if the TLS files are unusable, or TLS is
   *     needed and not set
   */
  public static ClusterAdmin admin(ClusterOptions options) {
    return provider().admin(options);
  }

  /**
   * Turns the directory of a stopped node into that of a single store. The entries in its Raft log
   * are applied first. The node can never rejoin its cluster with this directory.
   *
   * <p>Use the last leader. Another node may lack the newest confirmed commits.
   *
   * @return the number of log entries that were applied
   * @throws StoreException {@code DIRECTORY_LOCKED} if the node is running, {@code
   *     DIRECTORY_UNUSABLE} if this is not a node's directory, or if its Raft log is damaged or may
   *     have lost confirmed commits
   */
  public static long detach(Path directory, StoreOptions options) {
    return detach(
        directory,
        options,
        loss -> {
          throw new StoreException(
              Code.DIRECTORY_UNUSABLE,
              ("Cannot detach %s: %s. Nothing was changed. Use another node's directory if you"
                      + " can. Otherwise run 'levee cluster detach' with --accept-loss.")
                  .formatted(directory, loss));
        });
  }

  /**
   * As {@link #detach(Path, StoreOptions)}, but also for a node that may have lost its last
   * commits.
   *
   * @param onLoss is told why they may be lost, before anything changes. It throws to cancel.
   */
  public static long detach(Path directory, StoreOptions options, Consumer<String> onLoss) {
    return provider().detach(directory, options, onLoss);
  }

  static ReplicationProvider provider() {
    return ServiceLoader.load(ReplicationProvider.class, Cluster.class.getClassLoader())
        .findFirst()
        .orElseThrow(() ->
            new StoreException(
                Code.CLUSTER_CONFIGURATION,
                "Replication is not installed. Install Levee's zip with replication, or add"
                    + " the dependency io.levee:levee-store-ratis."));
  }
}
