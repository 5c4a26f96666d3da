package io.levee.ratis.node;

import io.levee.ratis.control.NodeReport;
import io.levee.ratis.directory.RaftFiles;
import io.levee.ratis.log.ReplicationFormat;
import io.levee.store.cluster.Peer;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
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
  private static final long LEARN_MILLIS = 200;

  /** Followers ask too: after a failover, the old leader can no longer tell its format. */
  private static final long FOLLOWER_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final NodeContext node;
  private final MemberFormats formats;
  private final AtomicBoolean asking = new AtomicBoolean();
  private long askedNanos = System.nanoTime() - FOLLOWER_INTERVAL_NANOS;
  private List<Peer> askedMembers = List.of();
  private volatile long usableBytes = Long.MAX_VALUE;
  private volatile int loggedFormat;
  private Map<Peer, Integer> savedFormats = Map.of();

  FollowerSpace(NodeContext node) {
    this(node, new MemberFormats(node.self()));
  }

  FollowerSpace(NodeContext node, MemberFormats formats) {
    this.node = node;
    this.formats = formats;
  }

  /** {@code Long.MAX_VALUE} if it is not known. */
  long usableBytes() {
    return usableBytes;
  }

  /** The format that this node may use. It falls as soon as an unknown node becomes a member. */
  int format(RaftNode raft) {
    return formats.common(raft.members());
  }

  /** Remembers the members' formats across a restart, for the case that one of them is down. */
  void restoreFormats(RaftFiles files) throws IOException {
    savedFormats = files.readFormats();
    formats.update(savedFormats.keySet(), savedFormats);
  }

  void saveFormats(RaftFiles files) {
    Map<Peer, Integer> known = formats.known();
    if (!known.equals(savedFormats)) {
      savedFormats = known;
      try {
        files.writeFormats(known);
      } catch (IOException e) {
        log.warn(
            "Node {} could not record the formats of the members: {}",
            node.self().id(),
            e.toString());
      }
    }
  }

  /**
   * Asks the members that have never answered, so that a new cluster refuses nothing for lack of a
   * format. The wait is short, because it delays a failover. A later answer still counts.
   */
  void learnFormats(List<Peer> members) {
    List<Peer> unknown = formats.unknown(members);
    if (!unknown.isEmpty()) {
      CompletableFuture.supplyAsync(() -> survey(members, unknown), node.threads("follower-space"))
          .completeOnTimeout(Map.of(), LEARN_MILLIS, TimeUnit.MILLISECONDS)
          .join();
    }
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
      Map<Peer, NodeReport> reports = survey(members, members);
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

  private Map<Peer, NodeReport> survey(List<Peer> members, List<Peer> asked) {
    Map<Peer, NodeReport> reports = node.askOthers(asked).reports();
    Map<Peer, Integer> reported = new HashMap<>();
    reports.forEach((peer, report) -> reported.put(peer, ReplicationFormat.of(report.status())));
    Map<Peer, Integer> before = formats.known();
    formats.update(members, reported);
    reported.forEach(
        (peer, format) -> warnOfRollback(peer, before.getOrDefault(peer, format), format));
    return reports;
  }

  private void warnOfRollback(Peer member, int before, int format) {
    if (format < before) {
      log.warn(
          "Node {} was rolled back from replication format {} to {}. It stops at the first log entry"
              + " or record that it cannot read. Upgrade that node again.",
          member.id(),
          before,
          format);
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
}
