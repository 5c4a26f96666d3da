package io.levee.leveldb.cluster;

import io.levee.leveldb.StoreOptions;
import io.levee.store.Scrubber;
import io.levee.store.StoreException;
import io.levee.store.cluster.ReplicaOptions;
import io.levee.store.cluster.ReplicaStatus;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * One node of a replicated store. It keeps a full copy and takes part in elections. Only the leader
 * can read and write, through a {@link Leadership}. Thread-safe.
 *
 * <p>A commit returns when a majority of the nodes has synced it, whether it asks for {@code SYNC}
 * or {@code BUFFERED}.
 */
public interface Replica extends AutoCloseable {

  /**
   * Starts a node in {@code directory} and returns once it listens. The store is in the
   * subdirectory {@code store}.
   *
   * <p>A new cluster forms when all nodes in the peer list are running. If one of them has a single
   * store in {@code store}, the others copy it. A node with an empty directory whose peers already
   * form a cluster copies their store, and waits until it is added.
   *
   * @throws StoreException {@code CLUSTER_CONFIGURATION} if the settings do not fit the directory
   *     or the running peers, or a code of {@code LevelDbMessageStore.open}; no data was changed. A
   *     mismatch that shows only when a peer starts is thrown by {@link #awaitLeadership}.
   */
  static Replica start(Path directory, ReplicaOptions replica, StoreOptions store) {
    return Cluster.provider().start(directory, replica, store);
  }

  /**
   * Waits until this node is the leader and has applied all earlier commits, and opens the store.
   * Call it again after closing the result. A leader on which nobody calls this method passes the
   * role to a node where a caller waits.
   *
   * @return empty if this node did not become the leader within {@code timeout}
   * @throws StoreException if the node has failed, or with {@code STORE_CLOSED} if it is closed
   * @throws IllegalStateException if the previous result is not closed yet
   */
  Optional<Leadership> awaitLeadership(Duration timeout) throws InterruptedException;

  /**
   * As {@link #awaitLeadership(Duration)}, and runs {@code elected} on the calling thread when the
   * node has become the leader, before the store opens. A server can bind its port there, so that
   * clients wait instead of backing off.
   *
   * <p>The node can lose its role while the store opens. The wait then continues, so {@code
   * elected} may run again, or the result may be empty.
   */
  Optional<Leadership> awaitLeadership(Duration timeout, Runnable elected)
      throws InterruptedException;

  /** Returns this node's status without asking the others, also after a failure or the close. */
  ReplicaStatus status();

  /**
   * Returns the leader's commit index as this node last heard it; empty if it knows no leader. On a
   * follower that is catching up it is ahead of {@link ReplicaStatus#commitIndex}, which covers
   * only the entries that the node has received.
   */
  OptionalLong leaderCommitIndex();

  /**
   * Returns the scrubber of this node's copy of the store, in any role. It is empty while the node
   * joins or installs a snapshot. After a snapshot it is another one, without the old listeners.
   */
  Optional<Scrubber> scrubber();

  /**
   * Closes an open {@link Leadership}, hands the leader's role to another node if this one has it,
   * and stops. Closing again does nothing.
   */
  @Override
  void close();
}
