package io.levee.activemq;

import org.apache.activemq.broker.jmx.MBeanInfo;

/**
 * A node's view of its cluster, on the leader and on standbys. It is registered as {@code
 * org.apache.activemq:type=Broker,brokerName=…,service=Replication}.
 */
public interface ReplicationViewMBean extends ScrubAttributes {

  /** This node's id. */
  @MBeanInfo("This node's id")
  String getNodeId();

  /** The id that the cluster got at its first start; empty until this node knows it. */
  @MBeanInfo("The cluster's id; empty until it is known")
  String getClusterId();

  /** The name of a {@link io.levee.store.cluster.ReplicaRole}. */
  @MBeanInfo("JOINING, INSTALLING, FOLLOWER, CANDIDATE, LEADER, FAILED or STOPPED")
  String getRole();

  /** The Raft term, which rises with every election. */
  @MBeanInfo("The Raft term, which rises with every election")
  long getTerm();

  /** The leader's id; empty if this node knows of none. */
  @MBeanInfo("The leader's id; empty if none is known")
  String getLeader();

  /** The last log entry that this node knows to be on a majority. */
  @MBeanInfo("The last log entry known to be on a majority")
  long getCommitIndex();

  /** The last log entry in this node's store. */
  @MBeanInfo("The last log entry in this node's store")
  long getAppliedIndex();

  /** As {@link io.levee.store.cluster.ReplicaStatus#lag}. */
  @MBeanInfo("Log entries that the slowest follower lacks, or that this follower has not applied")
  long getLag();

  /** On the leader, {@code id=entries} for each follower; empty on other nodes. */
  @MBeanInfo("On the leader, the lag of each follower as id=entries")
  String[] getFollowerLag();

  /** The voting nodes, as {@code id=host:port}. */
  @MBeanInfo("The voting nodes as id=host:port")
  String[] getMembers();

  /** The size of the Raft log on disk. */
  @MBeanInfo("The size of the Raft log on disk")
  long getLogBytes();

  /** What the node waits for, or why it has failed; otherwise empty. */
  @MBeanInfo("What the node waits for, or why it has failed")
  String getDetail();

  /** The Levee version that this node runs. */
  @MBeanInfo("The Levee version that this node runs")
  String getVersion();

  /** The newest replication format that this node understands. */
  @MBeanInfo("The newest replication format that this node understands")
  int getFormat();

  /** Whether this node has found damage that it has not healed yet. */
  @MBeanInfo("Whether this node has found damage that it has not healed yet")
  boolean isDamaged();

  /** The damage that this node has not healed yet; empty if there is none. */
  @MBeanInfo("The damage that this node has not healed yet; empty if there is none")
  String getDamage();

  /** On the leader, how long the oldest unconfirmed commit has waited. */
  @MBeanInfo("On the leader, how long the oldest unconfirmed commit has waited")
  long getOldestCommitAgeMillis();

  /** How long this node has waited for its disk without progress. */
  @MBeanInfo("How long this node has waited for its disk without progress")
  long getDiskStallMillis();

  /** Seconds until this node's certificate expires; {@link Long#MAX_VALUE} without TLS. */
  @MBeanInfo("Seconds until this node's certificate expires; Long.MAX_VALUE without TLS")
  long getCertificateExpirySeconds();
}
