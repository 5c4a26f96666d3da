package io.levee.ratis.node;

import io.levee.ratis.control.NodeReport;
import io.levee.ratis.log.ReplicationFormat;
import io.levee.store.cluster.Peer;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Surveys the other members for their free disk space and their replication format. The leader's
 * disk reserve counts the space of the followers that a majority needs, so that sends are refused
 * before full disks stop the cluster.
 */
final class FollowerSpace {

  private static final Logger log = LoggerFactory.getLogger(RatisReplica.class);
  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** Followers ask too: after a failover, the old leader can no longer tell its format. */
  private static final long FOLLOWER_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final NodeContext node;
  private final MemberFormats formats;
  private final AtomicBoolean asking = new AtomicBoolean();
  private long askedNanos = System.nanoTime() - FOLLOWER_INTERVAL_NANOS;
  private List<Peer> askedMembers = List.of();
  private volatile long usableBytes = Long.MAX_VALUE;
  private volatile int loggedFormat;

  FollowerSpace(NodeContext node) {
    this.node = node;
    this.formats = new MemberFormats(node.self());
  }

  /** {@code Long.MAX_VALUE} if it is not known. */
  long usableBytes() {
    return usableBytes;
  }

  /** The format that this node may use. It falls as soon as an unknown node becomes a member. */
  int format(RaftNode raft) {
    return formats.common(raft.members());
  }

  /** Asks the other members in the background if that is due. */
  void update(RaftNode raft) {
    boolean leads = raft.readyTerm().isPresent();
    if (!leads) {
      usableBytes = Long.MAX_VALUE;
      loggedFormat = 0;
    }
    if (isDue(raft, leads) && asking.compareAndSet(false, true)) {
      askedNanos = System.nanoTime();
      List<Peer> members = raft.members();
      askedMembers = members;
      node.threads("follower-space").execute(() -> ask(members, leads));
    }
  }

  private boolean isDue(RaftNode raft, boolean leads) {
    long elapsed = System.nanoTime() - askedNanos;
    return elapsed >= FOLLOWER_INTERVAL_NANOS
        || !askedMembers.equals(raft.members())
        || (elapsed >= INTERVAL_NANOS && (leads || format(raft) < ReplicationFormat.CURRENT));
  }

  private void ask(List<Peer> members, boolean leads) {
    try {
      Map<Peer, NodeReport> reports = node.askOthers(members).reports();
      Map<Peer, Integer> reported = new HashMap<>();
      reports.forEach((peer, report) -> reported.put(peer, ReplicationFormat.of(report.status())));
      formats.update(members, reported);
      if (leads) {
        usableBytes =
            ofMajority(
                members.size(),
                reports.values().stream().map(NodeReport::usableDiskBytes).toList());
        logChange(formats.common(members));
      }
    } finally {
      asking.set(false);
    }
  }

  private void logChange(int format) {
    if (format != loggedFormat) {
      loggedFormat = format;
      log.info(
          "Node {} uses replication format {}{}.",
          node.self().id(),
          format,
          format < ReplicationFormat.CURRENT ? " until every member reports a newer one" : "");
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

  /** The replication format that each other member reported last. Thread-safe. */
  static final class MemberFormats {

    private final Peer self;
    private final Map<Peer, Integer> known = new ConcurrentHashMap<>();

    MemberFormats(Peer self) {
      this.self = self;
    }

    /** Forgets former members, because another release can be added under the same name. */
    void update(Collection<Peer> members, Map<Peer, Integer> reported) {
      known.putAll(reported);
      known.keySet().retainAll(members);
    }

    /** The newest format that all understand. A member that has never answered has the oldest. */
    int common(Collection<Peer> members) {
      return members.stream()
          .filter(member -> !member.equals(self))
          .map(member -> known.getOrDefault(member, ReplicationFormat.OLDEST))
          .reduce(ReplicationFormat.CURRENT, Math::min);
    }
  }
}
