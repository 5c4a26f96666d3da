package io.levee.ratis.control;

import io.levee.store.cluster.Peer;
import io.levee.store.cluster.Verification.Digest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The calls that a node answers. Each fails with a {@link ControlException}. Those that take a
 * cluster id fail on a node of another cluster.
 */
public interface Control {

  NodeReport report();

  /** On the leader: makes {@code nodeId} the leader. */
  void transfer(UUID cluster, String nodeId, Duration timeout);

  /** On the leader: replaces the members, if they are still {@code expected}. */
  void setMembers(UUID cluster, List<Peer> expected, List<Peer> members, Duration timeout);

  /** On the leader: has every member hash its store at the log index that is returned. */
  long startVerify(UUID cluster);

  /** This node's hash at {@code index}; empty until it has reached the index and finished. */
  Optional<Digest> digest(UUID cluster, long index);

  /** On the leader: commits an empty entry and returns its index. */
  long confirm(UUID cluster);

  /**
   * Keeps the log after index {@code after} for a minute, in place of the last hold of {@code
   * nodeId}.
   */
  void keepLog(UUID cluster, String nodeId, long after);

  /** Tells a node of a committed member list that it may have missed. */
  void offerMembers(UUID cluster, byte[] members);

  /** Streams a copy of this node's store. */
  void snapshot(UUID cluster, SnapshotReceiver receiver);
}
