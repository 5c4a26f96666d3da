package io.levee.store.cluster;

import java.util.List;
import java.util.Optional;

/**
 * Whether a cluster keeps its majority without one node. It describes one moment, and reserves
 * nothing: two nodes that are checked at the same time can each be found safe to stop.
 *
 * @param nodeId the node to stop
 * @param majority the number of members that the cluster needs
 * @param remaining the ids of the other members that count towards it: they lead or follow the
 *     leader closely, are neither damaged nor stalled, and have no expired certificate
 * @param problems why the rest of the other members do not count, as sentences
 * @param leaderId the leader, after any handover; empty if there is none
 * @param handedOver whether the call has moved the leadership away from the node
 */
public record StopCheck(
    String nodeId,
    int majority,
    List<String> remaining,
    List<String> problems,
    Optional<String> leaderId,
    boolean handedOver) {

  /** Copies the lists. */
  public StopCheck {
    remaining = List.copyOf(remaining);
    problems = List.copyOf(problems);
  }

  /** Returns whether the remaining members are a majority. */
  public boolean safe() {
    return remaining.size() >= majority;
  }
}
