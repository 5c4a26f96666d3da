package io.levee.ratis.node;

import io.levee.ratis.control.ControlException;
import io.levee.ratis.node.RaftNode.Unconfirmed;
import io.levee.store.cluster.Peer;
import io.levee.store.cluster.ReplicaRole;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The periodic checks of a running member, for states that Ratis would keep without a word. */
final class HealthCheck {

  private static final Logger log = LoggerFactory.getLogger(RatisReplica.class);

  /** Longer than a broker's restart, so that a leader is not passed around during one. */
  private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(5);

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

  HealthCheck(NodeContext node, Joining joining, LeaderStores leaderStores) {
    this.node = node;
    this.joining = joining;
    this.leaderStores = leaderStores;
  }

  /** Throws if the peers show that this node must not run. */
  void run(RaftNode raft) {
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
          });
    } else if (System.nanoTime() - healthyNanos > GRACE_NANOS) {
      if (unusedLeader) {
        Handover.run(node, raft, true);
      } else {
        Admission admission = joining.ask();
        admission.requireFit();
        report("has no leader. " + admission.waitingFor());
      }
      healthyNanos = System.nanoTime();
    }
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

  private void report(String state) {
    if (!state.equals(reported)) {
      reported = state;
      log.info("Node {} {}", node.self().id(), state);
    }
  }
}
