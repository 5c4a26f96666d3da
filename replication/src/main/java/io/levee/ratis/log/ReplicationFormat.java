package io.levee.ratis.log;

import io.levee.store.cluster.ReplicaHealth;
import io.levee.store.cluster.ReplicaStatus;

/**
 * The version of what the members of a cluster send each other: log entries, the records in them,
 * snapshots and control calls. A node may use a format only when every member understands it.
 */
public final class ReplicationFormat {

  /** The oldest format of a node that may be in one cluster with this node. */
  public static final int OLDEST = 3;

  /** The newest format that this node understands. replication/README.md lists the formats. */
  public static final int CURRENT = 4;

  private ReplicationFormat() {}

  /** Returns the newest format that the node which reported {@code status} understands. */
  public static int of(ReplicaStatus status) {
    return status.health().map(ReplicaHealth::format).orElse(1); // format 1 reports none
  }
}
