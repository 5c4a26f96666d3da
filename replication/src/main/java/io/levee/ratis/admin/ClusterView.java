package io.levee.ratis.admin;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;

import io.levee.ratis.control.NodeReport;
import io.levee.ratis.control.Survey;
import io.levee.ratis.directory.Identity;
import io.levee.ratis.security.TransportSecurity;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import io.levee.store.cluster.ClusterStatus;
import io.levee.store.cluster.Peer;
import io.levee.store.cluster.ReplicaRole;
import io.levee.store.cluster.ReplicaStatus;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** What the listed peers, and the members that they know of, reported at one time. */
final class ClusterView {

  /** Includes a new JVM's first TLS handshake on a busy machine. */
  static final Duration ANSWER_TIME = Duration.ofSeconds(10);

  private static final Comparator<ReplicaStatus> MOST_CURRENT =
      Comparator.comparing((ReplicaStatus status) -> status.role() == ReplicaRole.LEADER)
          .thenComparingLong(ReplicaStatus::term)
          .thenComparingLong(ReplicaStatus::commitIndex);

  private final List<Peer> listed;
  private final Map<Peer, NodeReport> reports = new LinkedHashMap<>();
  private final Map<Peer, String> errors = new LinkedHashMap<>();

  private ClusterView(List<Peer> listed) {
    this.listed = listed;
  }

  /** Throws if the list is wrong, or if TLS kept every listed peer from answering. */
  static ClusterView ask(List<Peer> listed, TransportSecurity security) {
    Survey first = Survey.of(listed, security, ANSWER_TIME);
    requireUsable(first);
    ClusterView view = new ClusterView(listed);
    view.add(first);
    for (List<Peer> next = view.unasked(); !next.isEmpty(); next = view.unasked()) {
      view.add(Survey.of(next, security, ANSWER_TIME));
    }
    return view;
  }

  private static void requireUsable(Survey listed) {
    if (listed.reports().isEmpty()) {
      for (RuntimeException error : listed.errors().values()) {
        if (TransportSecurity.handshakeProblem(error).isPresent()) {
          throw new StoreException(Code.CLUSTER_CONFIGURATION, error.getMessage(), error);
        }
      }
    }
    listed.reports().forEach(ClusterView::requireListedAs);
    Map<UUID, List<Peer>> clusters =
        listed.reports().values().stream()
            .map(NodeReport::identity)
            .filter(node -> node.clusterId().isPresent())
            .collect(
                groupingBy(
                    node -> node.clusterId().orElseThrow(),
                    LinkedHashMap::new,
                    mapping(Identity::node, toList())));
    if (clusters.size() > 1) {
      throw new StoreException(
          Code.CLUSTER_CONFIGURATION,
          clusters.entrySet().stream()
              .map(cluster -> cluster.getValue() + " to " + cluster.getKey())
              .collect(
                  joining(
                      ", and ",
                      "The listed peers belong to different clusters: ",
                      ". List only the nodes of one cluster.")));
    }
  }

  private static void requireListedAs(Peer asked, NodeReport report) {
    Peer actual = report.identity().node();
    if (!actual.id().equals(asked.id())) {
      throw new StoreException(
          Code.CLUSTER_CONFIGURATION,
          "The peer list has %s, but the node at that address is %s. Correct the peer list."
              .formatted(asked, actual));
    }
  }

  /** A stranger at a lost member's address counts as no answer, so the member can be removed. */
  private void add(Survey survey) {
    survey.errors().forEach((peer, error) -> errors.put(peer, error.getMessage()));
    survey
        .reports()
        .forEach((peer, report) -> {
          Identity node = report.identity();
          if (node.node().id().equals(peer.id()) && !isOfAnotherCluster(node)) {
            reports.put(peer, report);
          } else {
            errors.put(peer, "Node " + peer + ": Another node has its address: " + describe(node));
          }
        });
  }

  private static String describe(Identity node) {
    return node.node().id() + node.clusterId().map(id -> " of cluster " + id).orElse("") + ".";
  }

  private boolean isOfAnotherCluster(Identity node) {
    return node.clusterId().isPresent()
        && clusterId().isPresent()
        && !node.clusterId().equals(clusterId());
  }

  private List<Peer> unasked() {
    return members().stream()
        .filter(peer -> !reports.containsKey(peer) && !errors.containsKey(peer))
        .toList();
  }

  Optional<UUID> clusterId() {
    return reports.values().stream()
        .flatMap(each -> each.identity().clusterId().stream())
        .findAny();
  }

  /** According to the leader, or else to the most current node. */
  List<Peer> members() {
    return mostCurrent().map(ReplicaStatus::members).orElse(List.of());
  }

  private Optional<ReplicaStatus> mostCurrent() {
    return reports.values().stream()
        .map(NodeReport::status)
        .filter(status -> !status.members().isEmpty())
        .max(MOST_CURRENT);
  }

  Optional<Peer> member(String id) {
    return members().stream().filter(peer -> peer.id().equals(id)).findAny();
  }

  boolean lists(String id) {
    return listed.stream().anyMatch(peer -> peer.id().equals(id));
  }

  /** Empty also if the leader has removed itself, or does not answer at its member address. */
  Optional<Peer> leader() {
    return mostCurrent()
        .filter(status -> status.role() == ReplicaRole.LEADER)
        .flatMap(status -> member(status.nodeId()))
        .filter(reports::containsKey);
  }

  /** The committed entries that the leader has yet to send to {@code member}. */
  long lag(Peer member) {
    return mostCurrent().map(status -> status.followerLag().get(member.id())).orElse(0L);
  }

  /** Empty if the node did not answer. */
  Optional<NodeReport> report(Peer peer) {
    return Optional.ofNullable(reports.get(peer));
  }

  /** Why the node did not answer, as a sentence that names it; empty if it did. */
  String error(Peer peer) {
    return errors.getOrDefault(peer, "");
  }

  /** For a result that names the node already. */
  static String withoutName(Peer peer, String error) {
    return error.replace("Node " + peer + ": ", "");
  }

  /** The errors of all nodes that did not answer. */
  String errors() {
    return String.join(" ", errors.values());
  }

  boolean isEmpty() {
    return reports.isEmpty();
  }

  ClusterStatus toStatus() {
    return new ClusterStatus(
        Stream.concat(
                members().stream(), listed.stream().filter(peer -> member(peer.id()).isEmpty()))
            .map(peer ->
                new ClusterStatus.Node(
                    peer,
                    members().contains(peer),
                    report(peer).map(NodeReport::status),
                    withoutName(peer, error(peer))))
            .toList());
  }
}
