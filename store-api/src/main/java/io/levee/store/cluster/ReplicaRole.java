package io.levee.store.cluster;

/** What a node of a replicated store is doing. */
public enum ReplicaRole {
  /** Not a member yet: it waits for the first start of its peers, or to be added. */
  JOINING,
  /** Replaces its store with a snapshot from another node. */
  INSTALLING,
  /** Applies the leader's log. */
  FOLLOWER,
  /** Knows no leader and asks for votes. */
  CANDIDATE,
  /** Accepts writes, once it has applied the entries of earlier terms. */
  LEADER,
  /** Stopped by an error, or removed from the cluster. {@link ReplicaStatus#detail} says why. */
  FAILED,
  /** Closed. */
  STOPPED
}
