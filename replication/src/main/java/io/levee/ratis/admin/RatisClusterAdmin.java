package io.levee.ratis.admin;

import static java.util.Objects.requireNonNull;

import io.levee.ratis.control.ControlClient;
import io.levee.ratis.control.ControlException;
import io.levee.ratis.control.NodeReport;
import io.levee.ratis.control.Survey;
import io.levee.ratis.security.TransportSecurity;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import io.levee.store.cluster.ClusterAdmin;
import io.levee.store.cluster.ClusterOptions;
import io.levee.store.cluster.ClusterStatus;
import io.levee.store.cluster.Peer;
import io.levee.store.cluster.ReplicaRole;
import io.levee.store.cluster.StopCheck;
import io.levee.store.cluster.Verification;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Administers a cluster through its nodes' control service. Every attempt starts from a new {@link
 * ClusterView}, so a request follows the leader through elections. Thread-safe.
 */
public final class RatisClusterAdmin implements ClusterAdmin {

  /** The leader accepts no writes during a transfer, so one that hangs must end soon. */
  private static final Duration TRANSFER_LIMIT = Duration.ofSeconds(5);

  /** A change goes on in the leader after this; the next attempt finds its result. */
  private static final Duration CHANGE_LIMIT = Duration.ofSeconds(30);

  private record StartedVerification(ClusterView view, long index) {}

  private record CheckedView(ClusterView view, StopCheck check) {}

  private final List<Peer> listed;
  private final TransportSecurity security;

  /** As {@code Cluster.admin}. */
  public RatisClusterAdmin(ClusterOptions options) {
    this.listed = options.peers();
    this.security = TransportSecurity.forAdmin(options);
  }

  @Override
  public ClusterStatus status() {
    return requireAnswer(ask()).toStatus();
  }

  private static ClusterView requireAnswer(ClusterView view) {
    if (view.isEmpty()) {
      throw new StoreException(Code.CLUSTER_UNAVAILABLE, new Preconditions(view).noAnswer());
    }
    return view;
  }

  @Override
  public void transfer(String nodeId, Duration timeout) {
    requireNonNull(nodeId, "nodeId");
    Retries retries = new Retries("transfer leadership", timeout);
    retries.run(() -> {
      ClusterView view = ask();
      Preconditions checks = new Preconditions(view);
      Peer leader = checks.requireLeader();
      Peer successor = checks.requireMember(nodeId);
      if (!successor.equals(leader)) {
        checks.requireCanLead(successor);
        transfer(view, successor, retries);
      }
    });
  }

  @Override
  public StopCheck checkStop(String nodeId, Duration timeout) {
    requireNonNull(nodeId, "nodeId");
    return awaitMajority(nodeId, new Retries("check the stop", timeout)).check();
  }

  @Override
  public StopCheck prepareStop(String nodeId, Duration timeout) {
    requireNonNull(nodeId, "nodeId");
    Retries retries = new Retries("hand the leadership over", timeout);
    return retries.call(() -> {
      CheckedView checked = awaitMajority(nodeId, retries);
      StopCheck check = checked.check();
      if (!check.safe() || !check.leaderId().equals(Optional.of(nodeId))) {
        return check;
      }
      ClusterView view = checked.view();
      Preconditions checks = new Preconditions(view);
      checks.requireLeader();
      Peer successor =
          checks.successorAmong(check.remaining().stream().map(checks::requireMember).toList());
      transfer(view, successor, retries);
      return new StopCheck(
          nodeId,
          check.majority(),
          check.remaining(),
          check.problems(),
          Optional.of(successor.id()),
          true);
    });
  }

  /**
   * Does not wait for members that are down, because the whole cluster may be shutting down. It
   * asks them twice, because a new JVM on a busy machine can miss the first answers.
   */
  private CheckedView awaitMajority(String nodeId, Retries retries) {
    for (boolean first = true; ; first = false) {
      ClusterView view = ask();
      if (!view.lists(nodeId) && !view.members().isEmpty()) {
        new Preconditions(view).requireMember(nodeId);
      }
      RemainingMembers rest = new RemainingMembers(view.toStatus(), nodeId);
      StopCheck check = rest.check();
      if (check.safe() || retries.isOver() || !(first || rest.enoughAreRunning())) {
        return new CheckedView(requireAnswer(view), check);
      }
      retries.pause();
    }
  }

  @Override
  public void add(Peer peer, Duration timeout) {
    security.requireAllowed(peer);
    Retries retries = new Retries("add node " + peer.id(), timeout);
    retries.run(() -> {
      ClusterView view = ask();
      Preconditions checks = new Preconditions(view);
      checks.requireLeader();
      List<Peer> members = new ArrayList<>(view.members());
      if (members.contains(peer)) {
        checks.requireNotLost(peer);
      } else {
        checks.requireUnused(peer);
        checks.requireReadyToJoin(
            peer, Survey.of(List.of(peer), security, ClusterView.ANSWER_TIME));
        members.add(peer);
      }
      setMembers(view, members, retries);
    });
  }

  @Override
  public void remove(String nodeId, Duration timeout) {
    requireNonNull(nodeId, "nodeId");
    Retries retries = new Retries("remove the node", timeout);
    AtomicBoolean wasMember = new AtomicBoolean();
    retries.run(() -> {
      ClusterView view = ask();
      Preconditions checks = new Preconditions(view);
      Peer leader = checks.requireLeader();
      // An id from the peer list is no typing error, so this repeats a finished removal.
      if (view.member(nodeId).isEmpty() && (wasMember.get() || view.lists(nodeId))) {
        setMembers(view, view.members(), retries);
        return;
      }
      Peer member = checks.requireMember(nodeId);
      wasMember.set(true);
      List<Peer> rest = checks.requireRemovable(member);
      if (member.equals(leader)) {
        transfer(view, checks.successorAmong(rest), retries);
        throw NotReady.inProgress("Node " + nodeId + " has only handed its leadership over.");
      }
      setMembers(view, rest, retries);
    });
  }

  @Override
  public Verification verify(Duration timeout) {
    Retries retries = new Retries("verify the replicas", timeout);
    StartedVerification started =
        retries.call(() -> {
          ClusterView view = ask();
          try (ControlClient leader = connect(new Preconditions(view).requireLeader())) {
            return new StartedVerification(view, leader.startVerify(clusterId(view)));
          }
        });
    return new Verification(
        started.index(),
        started.view().members().stream()
            .map(peer -> awaitDigest(started, peer, retries))
            .toList());
  }

  /** Does not wait for a node that is down or installing, because it may skip the index. */
  private Verification.Node awaitDigest(StartedVerification started, Peer peer, Retries retries) {
    Optional<NodeReport> report = started.view().report(peer);
    if (report.isEmpty()) {
      return withoutDigest(peer, started.view().error(peer));
    }
    if (report.get().status().role() == ReplicaRole.INSTALLING) {
      return withoutDigest(peer, "It is installing a snapshot. Try again when it has finished.");
    }
    try (ControlClient node = connect(peer)) {
      while (true) {
        Optional<Verification.Digest> digest =
            node.digest(clusterId(started.view()), started.index());
        if (digest.isPresent()) {
          return new Verification.Node(peer, digest, "");
        }
        if (retries.isOver()) {
          return withoutDigest(
              peer, "It is behind, or still reading its store. Try again with a longer timeout.");
        }
        retries.pause();
      }
    } catch (ControlException e) {
      return withoutDigest(peer, e.getMessage());
    }
  }

  private static Verification.Node withoutDigest(Peer peer, String error) {
    return new Verification.Node(peer, Optional.empty(), ClusterView.withoutName(peer, error));
  }

  private void transfer(ClusterView view, Peer successor, Retries retries) {
    try (ControlClient leader = connect(view.leader().orElseThrow())) {
      leader.transfer(clusterId(view), successor.id(), retries.remaining(TRANSFER_LIMIT));
    }
  }

  /** With the present members it changes nothing, and fails until their entry is committed. */
  private void setMembers(ClusterView view, List<Peer> members, Retries retries) {
    try (ControlClient leader = connect(view.leader().orElseThrow())) {
      leader.setMembers(clusterId(view), view.members(), members, retries.remaining(CHANGE_LIMIT));
    }
  }

  private ClusterView ask() {
    return ClusterView.ask(listed, security);
  }

  private ControlClient connect(Peer peer) {
    return new ControlClient(peer, security, ClusterView.ANSWER_TIME);
  }

  private static UUID clusterId(ClusterView view) {
    return view.clusterId().orElseThrow();
  }

  /** Has nothing to close: each call closes its own connections. */
  @Override
  public void close() {}
}
