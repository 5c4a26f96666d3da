package io.levee.ratis.node;

import static io.levee.ratis.node.NodeErrors.refusal;

import io.levee.ratis.control.ControlException;
import io.levee.ratis.control.NodeReport;
import io.levee.ratis.control.Survey;
import io.levee.ratis.directory.Identity;
import io.levee.ratis.directory.InitialMembership;
import io.levee.ratis.directory.InitialMembership.Founder;
import io.levee.ratis.log.ReplicationFormat;
import io.levee.ratis.security.TransportSecurity;
import io.levee.store.cluster.Peer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides from the peers' reports which cluster a node belongs to, and refuses settings that do not
 * fit. It changes nothing.
 *
 * @param listed the peer list in the node's settings
 * @param others the reports of those peers, without this node
 */
record Admission(Identity self, List<Peer> listed, Survey others) {

  /**
   * Refuses TLS settings with which a majority of the listed peers cannot be reached. Only for the
   * start: later, it means that certificates are being replaced, and the node waits for that.
   */
  void requireMatchingTls() {
    List<String> tls =
        handshakeErrors()
            .filter(error -> !TransportSecurity.isPeerCertificateOutOfDate(error))
            .map(ControlException::getMessage)
            .toList();
    if (isMajority(tls.size())) {
      throw refusal("Node %s cannot connect to its peers. %s".formatted(id(), tls.get(0)));
    }
  }

  /** Refuses to start beside a node that would misread this node's records as the leader. */
  void requireSupportedFormats() {
    others
        .reports()
        .forEach((peer, report) -> {
          int format = ReplicationFormat.of(report.status());
          if (format < ReplicationFormat.OLDEST) {
            throw refusal(
                ("Node %s cannot start beside node %s, which has replication format %d and needs at"
                        + " least %d. Stop all nodes, and upgrade them together.")
                    .formatted(id(), peer.id(), format, ReplicationFormat.OLDEST));
          }
        });
  }

  private Stream<ControlException> handshakeErrors() {
    return others.errors().values().stream()
        .filter(error -> TransportSecurity.handshakeProblem(error).isPresent());
  }

  /** Whether the node waits for something that only an operator can fix. */
  boolean hasTlsProblem() {
    return handshakeErrors().findAny().isPresent();
  }

  /** Refuses what a majority of the listed peers contradicts. One odd peer is its own problem. */
  void requireFit() {
    self.clusterId().ifPresent(this::requireSameCluster);
    others.leader().ifPresent(this::requireSameAddresses);
  }

  /** A list may lag behind an add or a remove, but an id with two addresses is a mistake. */
  private void requireSameAddresses(NodeReport leader) {
    if (self.founding().isPresent() && !leader.identity().clusterId().equals(self.clusterId())) {
      return;
    }
    for (Peer member : leader.status().members()) {
      for (Peer peer : listed) {
        if (peer.id().equals(member.id()) && !peer.equals(member) && !peer.id().equals(id())) {
          throw refusal(
              ("Mismatched peer lists: node %s lists %s, but the cluster has the member %s. Correct"
                      + " the peer list.")
                  .formatted(id(), peer, member));
        }
      }
    }
  }

  private void requireSameCluster(UUID own) {
    Map<UUID, List<Peer>> clusters =
        others.reports().values().stream()
            .map(NodeReport::identity)
            .filter(other -> other.clusterId().filter(id -> !id.equals(own)).isPresent())
            .collect(
                Collectors.groupingBy(
                    other -> other.clusterId().orElseThrow(),
                    Collectors.mapping(Identity::node, Collectors.toList())));
    clusters.forEach((cluster, peers) -> {
      if (isMajority(peers.size())) {
        throw refusal(
            ("The directory of node %s belongs to cluster %s, but its peers %s belong to"
                    + " cluster %s. Use this node's own directory, or replace the node as one"
                    + " that has lost its disk.")
                .formatted(id(), own, peers, cluster));
      }
    });
  }

  /** The cluster of a node that has none yet; empty if that cannot be told so far. */
  Optional<InitialMembership> findCluster(boolean hasSingleStore, boolean rejoinEmpty) {
    others.reports().forEach(this::requireListedAs);
    List<InitialMembership> existing =
        others.reports().values().stream()
            .flatMap(report -> report.identity().founding().stream())
            .distinct()
            .toList();
    if (existing.size() > 1) {
      throw refusal(
          "The peers of node %s belong to different clusters: %s. Correct the peer list."
              .formatted(id(), existing.stream().map(InitialMembership::clusterId).toList()));
    }
    return existing.isEmpty()
        ? found(hasSingleStore)
        : join(existing.get(0), hasSingleStore, rejoinEmpty);
  }

  private void requireListedAs(Peer asked, NodeReport report) {
    if (!report.identity().node().equals(asked)) {
      throw refusal(
          ("Mismatched peer lists: node %s lists %s, but the node at that address calls itself %s."
                  + " Use the same peer list on all nodes.")
              .formatted(id(), asked, report.identity().node()));
    }
  }

  /** Needs every listed node: a majority of empty directories could be a second cluster. */
  private Optional<InitialMembership> found(boolean hasSingleStore) {
    List<Founder> founders = new ArrayList<>();
    founders.add(new Founder(self.node(), self.disk(), hasSingleStore));
    for (NodeReport report : others.reports().values()) {
      Identity other = report.identity();
      if (!Set.copyOf(report.listedPeers()).equals(Set.copyOf(listed))) {
        throw refusal(
            ("Mismatched peer lists: node %s has %s, but node %s has %s. Use the same peer list on"
                    + " all nodes.")
                .formatted(id(), listed, other.node().id(), report.listedPeers()));
      }
      founders.add(new Founder(other.node(), other.disk(), report.hasSingleStore()));
    }
    List<String> seeds =
        founders.stream().filter(Founder::seed).map(each -> each.peer().id()).sorted().toList();
    if (hasSingleStore && seeds.size() > 1) {
      throw refusal(
          ("Nodes %s each have a single store, but only one can seed the cluster. Keep the store"
                  + " that has your messages, and move the other directories away.")
              .formatted(seeds));
    }
    return others.errors().isEmpty() && seeds.size() <= 1
        ? Optional.of(new InitialMembership(founders))
        : Optional.empty();
  }

  private Optional<InitialMembership> join(
      InitialMembership cluster, boolean hasSingleStore, boolean rejoinEmpty) {
    Optional<Founder> founder = cluster.find(self.node(), self.disk());
    if (hasSingleStore && !founder.map(Founder::seed).orElse(false)) {
      throw refusal(
          ("Node %s has a single store, but cluster %s has formed without it. Move the directory"
                  + " away; the node copies the cluster's store.")
              .formatted(id(), cluster.clusterId()));
    }
    if (founder.isPresent()) {
      return Optional.of(cluster);
    }
    Optional<NodeReport> leader = others.leader();
    for (NodeReport report : leader.map(List::of).orElse(List.copyOf(others.reports().values()))) {
      report.status().members().stream()
          .filter(member -> !(rejoinEmpty && member.equals(self.node())))
          .forEach(member -> requireNew(member, cluster));
    }
    // Only a leader knows for certain that this id is not a member.
    return rejoinEmpty || leader.isPresent() ? Optional.of(cluster) : Optional.empty();
  }

  private void requireNew(Peer member, InitialMembership cluster) {
    if (member.equals(self.node())) {
      throw refusal(
          ("Node %s is a member of cluster %s, but its directory is empty. It has forgotten its"
                  + " votes and commits, so it must not rejoin as it is. Mount the right disk, or"
                  + " set rejoinEmpty. Or run 'levee cluster remove %s', start this node, and run"
                  + " 'levee cluster add %s'.")
              .formatted(id(), cluster.clusterId(), id(), self.node()));
    }
    if (member.id().equals(id()) || member.address().equals(self.node().address())) {
      throw refusal(
          ("Duplicate node id or address: this node is %s, but cluster %s has the member %s."
                  + " Correct the node id and the peer list, or run 'levee cluster remove %s'.")
              .formatted(self.node(), cluster.clusterId(), member, member.id()));
    }
  }

  /** What the node waits for, while it cannot go on. */
  String waitingFor() {
    return others.errors().isEmpty()
        ? "Waiting for the peers to become ready."
        : others.errors().values().stream()
            .map(ControlException::getMessage)
            .collect(Collectors.joining(" ", "Waiting for peers. ", ""));
  }

  private boolean isMajority(int nodes) {
    return nodes > listed.size() / 2;
  }

  private String id() {
    return self.node().id();
  }
}
