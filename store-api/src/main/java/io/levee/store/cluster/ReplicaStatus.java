package io.levee.store.cluster;

import io.levee.store.ScrubStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One node's view of itself and its cluster.
 *
 * @param nodeId the node's id
 * @param clusterId the id that the cluster got at its first start; empty until the node knows it
 * @param role what the node is doing
 * @param term the current Raft term; 0 before the first election
 * @param leaderId the leader, as far as this node knows
 * @param commitIndex the last log entry that this node knows to be on a majority; -1 if none
 * @param appliedIndex the last log entry in this node's store; -1 if none
 * @param members the voting nodes, as far as this node knows; empty until it is a member
 * @param followerLag on the leader, the committed entries that each follower has not stored yet, by
 *     node id; empty on other nodes
 * @param logBytes the size of the Raft log on disk
 * @param detail what the node waits for, or why it has failed; otherwise empty
 * @param scrub the scrubber of this node's store; empty while it has no open store, and in a status
 *     that another node has sent
 * @param health empty if the node runs a release that does not report it
 */
public record ReplicaStatus(
    String nodeId,
    Optional<String> clusterId,
    ReplicaRole role,
    long term,
    Optional<String> leaderId,
    long commitIndex,
    long appliedIndex,
    List<Peer> members,
    Map<String, Long> followerLag,
    long logBytes,
    String detail,
    Optional<ScrubStatus> scrub,
    Optional<ReplicaHealth> health) {

  /** Copies the collections. */
  public ReplicaStatus {
    members = List.copyOf(members);
    followerLag = Map.copyOf(followerLag);
  }

  /**
   * Returns a number of log entries. On the leader it is the lag of the slowest follower. On other
   * nodes it counts the entries that they know to be committed and have not applied.
   */
  public long lag() {
    return followerLag.values().stream()
        .max(Long::compare)
        .orElse(Math.max(0, commitIndex - appliedIndex));
  }
}
