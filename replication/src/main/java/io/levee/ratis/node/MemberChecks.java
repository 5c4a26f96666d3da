package io.levee.ratis.node;

import io.levee.ratis.control.ControlClient;
import io.levee.ratis.control.ControlException;
import io.levee.ratis.control.NodeReport;
import io.levee.ratis.control.Survey;
import io.levee.ratis.directory.Identity;
import io.levee.ratis.directory.RaftFiles;
import io.levee.ratis.directory.RaftLogScan;
import io.levee.ratis.log.EntryId;
import io.levee.ratis.node.RaftNode.Unconfirmed;
import io.levee.store.cluster.Peer;
import io.levee.store.cluster.ReplicaRole;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The periodic checks of a running member, for states that Ratis would keep without a word. */
final class MemberChecks {

  private static final Logger log = LoggerFactory.getLogger(RatisReplica.class);

  /** Longer than a broker's restart, so that a leader is not passed around during one. */
  private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(3);

  /** A verification reads the whole log. */
  private static final long VERIFY_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(20);

  private static final long FIRST_STEP_DOWN_TIMEOUTS = 3;

  private final NodeContext node;
  private final Joining joining;
  private final LeaderStores leaderStores;
  private long healthyNanos = System.nanoTime();
  private String reported = "";
  private List<Peer> members = List.of();
  private Optional<Unconfirmed> unconfirmed = Optional.empty();
  private long timeoutsBeforeStepDown = FIRST_STEP_DOWN_TIMEOUTS;
  private long unconfirmedNanos;
  private Map<String, Long> lagging = Map.of();
  private long laggingNanos = System.nanoTime();
  private long verifyAfterNanos = System.nanoTime();
  private EntryId last = EntryId.NONE;
  private long lastNanos;

  MemberChecks(NodeContext node, Joining joining, LeaderStores leaderStores) {
    this.node = node;
    this.joining = joining;
    this.leaderStores = leaderStores;
  }

  /** Throws if the peers show that this node must not run. */
  void run(Member member) throws IOException {
    RaftNode raft = member.raft();
    ReplicaRole role = raft.role();
    boolean unusedLeader = role == ReplicaRole.LEADER && !leaderStores.isWanted();
    checkMembers(raft.members());
    checkReplies(raft);
    if (role != ReplicaRole.CANDIDATE && !unusedLeader) {
      healthyNanos = System.nanoTime();
      report(
          switch (role) {
            case LEADER -> "leads term " + raft.term() + ".";
            case JOINING -> "waits for 'levee cluster add " + node.self() + "'.";
            default -> "follows node " + raft.leaderId().orElse("?") + ".";
          },
          false);
    } else if (System.nanoTime() - healthyNanos > GRACE_NANOS) {
      if (unusedLeader) {
        Handover.run(node, raft, true, "no broker or application uses its store");
      } else {
        Admission admission = joining.ask();
        admission.requireFit();
        report("has no leader. " + admission.waitingFor(), admission.hasTlsProblem());
        offerMembers(member);
      }
      healthyNanos = System.nanoTime();
    }
  }

  /** Ratis refuses its vote to a member that was added while it was down. */
  private void offerMembers(Member member) {
    List<Peer> own = member.raft().members();
    for (NodeReport other : node.askOthers(own).reports().values()) {
      if (other.isRunning() && !other.status().members().equals(own)) {
        try (ControlClient client = node.connect(other.identity().node())) {
          client.offerMembers(member.store().cluster(), member.members().toBytes());
        } catch (ControlException e) {
          log.warn(
              "Node {} could not pass on its member list: {}", node.self().id(), e.getMessage());
        }
      }
    }
  }

  /** Verifies the log if a follower is stuck. Ratis retries forever if it cannot read an entry. */
  boolean findsLogDamage(Member member) throws IOException {
    long now = System.nanoTime();
    if (now - laggingNanos < CHECK_NANOS) {
      return false;
    }
    Map<String, Long> before = lagging;
    lagging = member.raft().laggingFollowers(node.options().electionTimeout().multipliedBy(3));
    laggingNanos = now;
    if (now - verifyAfterNanos < 0 || Collections.disjoint(before.entrySet(), lagging.entrySet())) {
      return false;
    }
    verifyAfterNanos = now + VERIFY_PAUSE_NANOS;
    List<RaftFiles.Segment> segments =
        node.directory().raftFiles(member.store().cluster()).segments();
    try {
      long intactFrom = RaftLogScan.of(segments).firstIndex();
      if (intactFrom <= Math.max(0, member.raft().log().getStartIndex())
          || member.raft().role() != ReplicaRole.LEADER) {
        return false;
      }
      log.warn("Node {} cannot read its Raft log before entry {}.", node.self().id(), intactFrom);
      return true;
    } catch (NoSuchFileException renamed) {
      verifyAfterNanos = now;
      return false;
    }
  }

  /**
   * Asks the leader whether this node has lost entries, if its log has stopped growing. Ratis never
   * sends again what a follower has confirmed.
   */
  Optional<String> findForgotten(RaftNode raft) {
    EntryId now = raft.lastEntry();
    if (!now.equals(last) || raft.role() == ReplicaRole.LEADER) {
      last = now;
      lastNanos = System.nanoTime();
    } else if (System.nanoTime() - lastNanos > CHECK_NANOS) {
      Survey leader =
          node.askOthers(
              raft.members().stream()
                  .filter(peer -> raft.leaderId().equals(Optional.of(peer.id())))
                  .toList());
      lastNanos = System.nanoTime();
      return forgotten(joining.identity(), leader, raft.lastEntry().index());
    }
    return Optional.empty();
  }

  /** Describes the leader's proof that the node once had entries after {@code lastIndex}. */
  static Optional<String> forgotten(Identity self, Survey others, long lastIndex) {
    String id = self.node().id();
    return others
        .leader()
        .filter(leader -> leader.identity().clusterId().equals(self.clusterId()))
        .map(NodeReport::status)
        .filter(leader -> leader.followerLag().containsKey(id))
        .map(leader -> leader.commitIndex() - leader.followerLag().get(id))
        .filter(confirmed -> confirmed > lastIndex)
        .map(confirmed ->
            "it has confirmed entry %d, but its Raft log ends at %d, as if its disk was rolled back"
                .formatted(confirmed, lastIndex));
  }

  /** A commit that needs a lost reply would wait forever, because the next one waits for it. */
  private void checkReplies(RaftNode raft) {
    Duration limit = node.options().electionTimeout();
    boolean ready = raft.readyTerm().isPresent();
    if (ready) {
      timeoutsBeforeStepDown = FIRST_STEP_DOWN_TIMEOUTS;
    }
    Optional<Unconfirmed> now = raft.unconfirmed(limit);
    if (now.isEmpty() || !now.equals(unconfirmed)) {
      unconfirmed = now;
      unconfirmedNanos = System.nanoTime();
      return;
    }
    long timeouts = (System.nanoTime() - unconfirmedNanos) / limit.toNanos();
    if (ready) {
      if (timeouts >= 1) {
        raft.probe();
      }
    } else if (timeouts >= timeoutsBeforeStepDown
        && raft.log().getLastCommittedIndex() < now.get().sent()) {
      // Ratis accepts no probe until the first entry of the term is committed.
      stepDown(raft, limit);
      timeoutsBeforeStepDown *= 2; // the follower may only be slow
    }
  }

  private void stepDown(RaftNode raft, Duration timeout) {
    log.warn(
        "Node {} steps down, because no majority has confirmed the first entry of term {}.",
        node.self().id(),
        raft.term());
    try {
      raft.stepDown(timeout);
    } catch (ControlException e) {
      log.warn("Node {} could not step down: {}", node.self().id(), e.getMessage());
    }
  }

  private void checkMembers(List<Peer> current) {
    if (current.equals(members)) {
      return;
    }
    members = current;
    current.forEach(node.security()::requireAllowed);
    List<Peer> listed = node.options().cluster().peers();
    if (current.contains(node.self()) && !Set.copyOf(current).equals(Set.copyOf(listed))) {
      log.warn(
          "Node {} uses the cluster's members {}, which differ from its peer list {}. If the change is"
              + " permanent, update the peer list.",
          node.self().id(),
          current,
          listed);
    }
  }

  private void report(String state, boolean warn) {
    if (!state.equals(reported)) {
      reported = state;
      if (warn) {
        log.warn("Node {} {}", node.self().id(), state);
      } else {
        log.info("Node {} {}", node.self().id(), state);
      }
    }
  }
}
