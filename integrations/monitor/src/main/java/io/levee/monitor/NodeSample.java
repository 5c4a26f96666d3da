package io.levee.monitor;

import io.levee.store.cluster.ReplicaRole;
import io.levee.store.cluster.ReplicaStatus;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The status of a cluster's node, and whether it keeps up. Under load a follower is always a few
 * entries behind, so this is judged by time.
 *
 * @param target the commit index that the node has to apply next
 * @param caughtUp whether it has applied what the leader had committed at most {@link #MAX_DELAY}
 *     earlier
 */
record NodeSample(Optional<ReplicaStatus> status, Optional<Target> target, boolean caughtUp) {

  static final NodeSample NONE = new NodeSample(Optional.empty(), Optional.empty(), false);
  static final Duration MAX_DELAY = Duration.ofSeconds(3);

  record Target(long index, long sinceNanos) {}

  NodeSample next(Optional<ReplicaStatus> current, OptionalLong leaderCommit, long nowNanos) {
    ReplicaRole role = current.map(ReplicaStatus::role).orElse(ReplicaRole.STOPPED);
    if (role != ReplicaRole.FOLLOWER || leaderCommit.isEmpty()) {
      return new NodeSample(current, Optional.empty(), role == ReplicaRole.LEADER);
    }
    Target newest = new Target(leaderCommit.getAsLong(), nowNanos);
    Target due = target.orElse(newest);
    long applied = current.orElseThrow().appliedIndex();
    boolean inTime = nowNanos - due.sinceNanos() <= MAX_DELAY.toNanos();
    return applied >= due.index()
        ? new NodeSample(current, Optional.of(newest), inTime || applied >= newest.index())
        : new NodeSample(current, Optional.of(due), inTime && caughtUp);
  }
}
