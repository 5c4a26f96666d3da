package io.levee.ratis.node;

import io.levee.ratis.control.NodeReport;
import io.levee.store.cluster.Peer;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The free disk space of the followers that a majority needs. The leader's disk reserve counts it,
 * so that sends are refused before full disks stop the cluster.
 */
final class FollowerSpace {

  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final NodeContext node;
  private final AtomicBoolean asking = new AtomicBoolean();
  private long askedNanos = System.nanoTime() - INTERVAL_NANOS;
  private volatile long usableBytes = Long.MAX_VALUE;

  FollowerSpace(NodeContext node) {
    this.node = node;
  }

  /** {@code Long.MAX_VALUE} if it is not known. */
  long usableBytes() {
    return usableBytes;
  }

  /** On the leader, asks the followers in the background if that is due. */
  void update(RaftNode raft) {
    if (raft.readyTerm().isEmpty()) {
      usableBytes = Long.MAX_VALUE;
    } else if (System.nanoTime() - askedNanos >= INTERVAL_NANOS
        && asking.compareAndSet(false, true)) {
      askedNanos = System.nanoTime();
      List<Peer> members = raft.members();
      node.threads("follower-space").execute(() -> ask(members));
    }
  }

  private void ask(List<Peer> members) {
    try {
      usableBytes =
          ofMajority(
              members.size(),
              node.askOthers(members).reports().values().stream()
                  .map(NodeReport::usableDiskBytes)
                  .toList());
    } finally {
      asking.set(false);
    }
  }

  /** The least space among the best followers that make a majority with the leader. */
  static long ofMajority(int members, List<Long> followers) {
    return followers.stream()
        .sorted(Comparator.reverseOrder())
        .limit(members / 2)
        .min(Long::compare)
        .orElse(Long.MAX_VALUE);
  }
}
