package io.levee.ratis.admin;

import static java.util.stream.Collectors.joining;

import io.levee.ratis.control.ControlException;
import io.levee.ratis.control.NodeReport;
import io.levee.ratis.control.Survey;
import io.levee.ratis.directory.Identity;
import io.levee.ratis.log.ReplicationFormat;
import io.levee.ratis.security.TransportSecurity;
import io.levee.store.PlainText;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import io.levee.store.cluster.Peer;
import io.levee.store.cluster.ReplicaRole;
import io.levee.store.cluster.ReplicaStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Decides whether a request fits the cluster. A check throws a {@link StoreException} to refuse it,
 * and {@link NotReady} to have it tried again.
 */
record Preconditions(ClusterView view) {

  /** The leader accepts no writes while its successor catches up. */
  static final long MAX_SUCCESSOR_LAG = 1000;

  Peer requireLeader() {
    if (view.isEmpty()) {
      throw NotReady.unreachable(noAnswer());
    }
    return view.leader()
        .orElseThrow(() ->
            NotReady.inProgress(
                ("The cluster has no leader. Start a majority of its members; if they are lost"
                        + " for good, use 'levee cluster detach'. "
                        + view.errors())
                    .strip()));
  }

  String noAnswer() {
    return "No node answered. Check the peer list, and that the nodes are running. "
        + view.errors();
  }

  Peer requireMember(String id) {
    return view.member(id)
        .orElseThrow(() ->
            refusal(
                "The cluster has no member '%s'. Its members are %s."
                    .formatted(PlainText.of(id), ids(view.members()))));
  }

  void requireCanLead(Peer member) {
    if (!isRunning(member)) {
      throw new StoreException(
          Code.CLUSTER_UNAVAILABLE,
          "Cannot transfer leadership to node %s. %s Start it, or choose another member."
              .formatted(member.id(), state(member)));
    }
    if (!isCaughtUp(member)) {
      throw NotReady.inProgress(state(member));
    }
  }

  /** For a {@code peer} that is not exactly a member. */
  void requireUnused(Peer peer) {
    for (Peer member : view.members()) {
      if (member.id().equals(peer.id()) || member.address().equals(peer.address())) {
        throw refusal(
            ("Cannot add %s: the member %s has the same %s. Choose another, or first run 'levee"
                    + " cluster remove %s'.")
                .formatted(
                    peer, member, member.id().equals(peer.id()) ? "id" : "address", member.id()));
      }
    }
  }

  /** An operator who adds a wiped member again must not be told that all is well. */
  void requireNotLost(Peer member) {
    if (!isRunning(member)) {
      throw NotReady.unreachable(
          "Node %s is already a member. %s Start it. If it has lost its data, first run 'levee cluster remove %s'."
              .formatted(member.id(), state(member), member.id()));
    }
  }

  /** {@code answer} is that of {@code peer} alone. */
  void requireReadyToJoin(Peer peer, Survey answer) {
    ControlException error = answer.errors().get(peer);
    if (error != null && TransportSecurity.handshakeProblem(error).isPresent()) {
      throw refusal(error.getMessage());
    }
    if (error != null) {
      throw NotReady.unreachable(
          error.getMessage()
              + " Start it on an empty directory, with a peer list that has it and the members."
              + " If it has stopped by itself, its log says why.");
    }
    NodeReport report = answer.reports().get(peer);
    Identity node = report.identity();
    if (!node.node().equals(peer)) {
      throw refusal(
          "Cannot add %s: the node at that address is set up as %s. Write it as in its own peer list."
              .formatted(peer, node.node()));
    }
    if (node.clusterId().isPresent()
        ? !node.clusterId().equals(view.clusterId())
        : report.listedPeers().stream().noneMatch(view.members()::contains)) {
      throw refusal(
          ("Cannot add %s: it %s. Start it on an empty directory, with a peer list that has it and"
                  + " the members %s.")
              .formatted(
                  peer,
                  node.clusterId()
                      .map(id -> "belongs to another cluster, " + id)
                      .orElse("waits for another cluster, with the peers " + report.listedPeers()),
                  view.members()));
    }
    ReplicaStatus status = report.status();
    if (status.role() == ReplicaRole.FAILED) {
      throw refusal("Cannot add " + peer + ": it has failed. " + status.detail());
    }
    requireFormat(peer, ReplicationFormat.of(status), formatInUse());
    if (!node.formatted() || status.role() == ReplicaRole.INSTALLING) {
      throw NotReady.inProgress(
          ("Node " + peer.id() + " has not copied the store yet. " + status.detail()).strip());
    }
  }

  /** A member that does not answer is left out: the leader may remember a newer format of it. */
  private int formatInUse() {
    return view.members().stream()
        .flatMap(member -> view.report(member).stream())
        .mapToInt(report -> ReplicationFormat.of(report.status()))
        .min()
        .orElse(ReplicationFormat.OLDEST);
  }

  private static void requireFormat(Peer peer, int understood, int inUse) {
    if (understood < inUse) {
      throw refusal(
          ("Cannot add %s: it understands replication format %d, but the cluster uses format %d."
                  + " Upgrade it to the members' release, and start it again.")
              .formatted(peer, understood, inUse));
    }
  }

  /** Returns the members that remain. */
  List<Peer> requireRemovable(Peer member) {
    List<Peer> rest = view.members().stream().filter(other -> !other.equals(member)).toList();
    if (rest.isEmpty()) {
      throw refusal(
          ("Cannot remove node %s: it is the last member. To make it a single store, stop it and"
                  + " run 'levee cluster detach'.")
              .formatted(member.id()));
    }
    int majority = rest.size() / 2 + 1;
    List<Peer> down = rest.stream().filter(other -> !isRunning(other)).toList();
    if (rest.size() - down.size() < majority) {
      throw refusal(
          ("Cannot remove node %s: the remaining members (%s) would have no running majority, and"
                  + " the cluster would stop. First start or remove %s. %s")
              .formatted(member.id(), ids(rest), ids(down), states(down)));
    }
    List<Peer> behind = rest.stream().filter(other -> !isCaughtUp(other)).toList();
    if (rest.size() - behind.size() < majority) {
      throw NotReady.inProgress("The remaining members are not ready. " + states(behind));
    }
    return rest;
  }

  /** Prefers a node whose application is waiting for the store. */
  Peer successorAmong(List<Peer> members) {
    return members.stream()
        .filter(this::isCaughtUp)
        .max(
            Comparator.comparing((Peer peer) -> view.report(peer).orElseThrow().wantsToLead())
                .thenComparingLong(peer -> -view.lag(peer)))
        .orElseThrow();
  }

  private boolean isRunning(Peer member) {
    return role(member)
        .filter(role -> role != ReplicaRole.FAILED && role != ReplicaRole.STOPPED)
        .isPresent();
  }

  private boolean isCaughtUp(Peer member) {
    return role(member)
            .filter(role -> role == ReplicaRole.LEADER || role == ReplicaRole.FOLLOWER)
            .isPresent()
        && view.lag(member) <= MAX_SUCCESSOR_LAG;
  }

  private Optional<ReplicaRole> role(Peer member) {
    return view.report(member).map(report -> report.status().role());
  }

  private String states(List<Peer> members) {
    return members.stream().map(this::state).collect(joining(" "));
  }

  private String state(Peer member) {
    return view.report(member)
        .map(NodeReport::status)
        .map(status ->
            "Node %s has the role %s and is %d log entries behind. %s"
                .formatted(
                    member.id(),
                    status.role().name().toLowerCase(Locale.ROOT),
                    view.lag(member),
                    status.detail())
                .strip())
        .orElse(view.error(member));
  }

  private static String ids(List<Peer> peers) {
    return peers.stream().map(Peer::id).collect(joining(", "));
  }

  private static StoreException refusal(String message) {
    return new StoreException(Code.CLUSTER_CONFIGURATION, message);
  }
}
