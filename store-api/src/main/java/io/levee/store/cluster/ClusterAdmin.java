package io.levee.store.cluster;

import io.levee.store.StoreException;
import java.time.Duration;

/**
 * Administers a running cluster over the network. {@code io.levee.leveldb.cluster.Cluster} creates
 * one. It learns the other members from any listed peer that answers.
 *
 * <p>All methods block. They throw a {@link StoreException} with {@code CLUSTER_UNAVAILABLE} if the
 * nodes that they need do not answer in time, and with {@code CLUSTER_CONFIGURATION} if the request
 * does not fit the cluster.
 */
public interface ClusterAdmin extends AutoCloseable {

  /** Asks every node for its status. Fails only if none answers. */
  ClusterStatus status();

  /** Makes {@code nodeId} the leader. Clients of the former leader fail over. */
  void transfer(String nodeId, Duration timeout);

  /**
   * Returns whether the majority can spare {@code nodeId}, and changes nothing. It waits up to
   * {@code timeout} for an election and for running members to catch up, but not for members that
   * are down.
   */
  StopCheck checkStop(String nodeId, Duration timeout);

  /**
   * As {@link #checkStop}. If the stop is safe and {@code nodeId} leads, it also makes one of the
   * remaining members the leader. It does not stop the node.
   */
  StopCheck prepareStop(String nodeId, Duration timeout);

  /**
   * Makes {@code peer} a member. It must have been started on an empty directory; this call waits
   * until it has copied the store.
   */
  void add(Peer peer, Duration timeout);

  /** Removes the member {@code nodeId}, which need not be running. */
  void remove(String nodeId, Duration timeout);

  /** Has every member hash its store at one log index, while writes go on. */
  Verification verify(Duration timeout);

  /** Closes the connections. */
  @Override
  void close();
}
