package io.levee.activemq;

import io.levee.activemq.host.PropertyText;
import io.levee.activemq.lifecycle.ReplicationProperties;

/**
 * The replication properties of the {@link LeveePersistenceAdapter}. They are checked together when
 * it starts. An empty string leaves a property unset.
 */
abstract class ReplicationSettings extends KahaDbAttributes {

  private final ReplicationProperties replication = new ReplicationProperties();

  final ReplicationProperties replication() {
    return replication;
  }

  /** This node's id in {@code peers}. The two together turn replication on. */
  public void setNodeId(String nodeId) {
    replication.set("nodeId", nodeId);
  }

  /** All nodes, this one too, such as {@code a=mq1:61700,b=mq2:61700,c=mq3:61700}. */
  public void setPeers(String peers) {
    replication.set("peers", peers);
  }

  /**
   * The host to listen on for peers, such as {@code 0.0.0.0}. Default: the one in {@code peers}.
   */
  public void setReplicationBindAddress(String host) {
    replication.set("replicationBindAddress", host);
  }

  /**
   * A standby starts an election after one to three times this long without word from the leader.
   * From 100 to 60,000; default: 1,000.
   */
  public void setElectionTimeoutMillis(long millis) {
    replication.set("electionTimeoutMillis", Long.toString(millis));
  }

  /**
   * OpenWire clients leave a leader that has been silent for two to three times this long. From
   * 1,000 to 30,000; default: 10,000. It is raised to 1.5 election timeouts, up to 30,000.
   */
  public void setClientInactivityTimeoutMillis(long millis) {
    replication.set("clientInactivityTimeoutMillis", Long.toString(millis));
  }

  /** How much Raft log is kept for nodes that are behind. Default: {@code 256mb}. */
  public void setRaftLogRetention(String size) {
    replication.set("raftLogRetention", size);
  }

  /**
   * A leader steps down when its disk or its commits have made no progress for this long. From
   * 1,000 to 3,600,000; default: 10,000.
   */
  public void setStallTimeoutMillis(long millis) {
    replication.set("stallTimeoutMillis", Long.toString(millis));
  }

  /** The most bytes per second at which this node copies the store. Default: {@code 64mb}. */
  public void setStoreCopyRate(String size) {
    replication.set("storeCopyRate", size);
  }

  /** Lets a member that starts with an empty directory copy the store and rejoin. */
  public void setRejoinEmpty(boolean rejoin) {
    replication.set("rejoinEmpty", rejoin ? "true" : null);
  }

  /**
   * Allows peer addresses other than loopback without TLS. Anyone who can reach a node can then
   * read and change the store.
   */
  public void setAllowPlaintext(boolean allow) {
    replication.set("allowPlaintext", allow ? "true" : null);
  }

  /** The PKCS #12 or JKS file with this node's key and certificate, for mutual TLS. */
  public void setKeyStore(String file) {
    replication.set("keyStore", file);
  }

  /** The password of the key store and of its key. */
  public void setKeyStorePassword(String password) {
    replication.set("keyStorePassword", password);
  }

  /** The PKCS #12 or JKS file with the certificates that sign those of nodes and administrators. */
  public void setTrustStore(String file) {
    replication.set("trustStore", file);
  }

  /** The password of the trust store. */
  public void setTrustStorePassword(String password) {
    replication.set("trustStorePassword", password);
  }

  // For DurationBeanInfo.

  void electionTimeoutMillisFromXml(Object value) {
    setElectionTimeoutMillis(PropertyText.millis("electionTimeoutMillis", value));
  }

  void clientInactivityTimeoutMillisFromXml(Object value) {
    setClientInactivityTimeoutMillis(PropertyText.millis("clientInactivityTimeoutMillis", value));
  }

  void stallTimeoutMillisFromXml(Object value) {
    setStallTimeoutMillis(PropertyText.millis("stallTimeoutMillis", value));
  }
}
