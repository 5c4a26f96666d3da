package io.levee.cli.cluster;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import io.levee.cli.console.TextTable;
import io.levee.store.PlainText;
import io.levee.store.cluster.Verification;
import io.levee.store.cluster.Verification.Digest;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The result of {@code levee cluster verify}.
 *
 * @param differing the members whose hash is not that of a majority of the members. If the hashes
 *     differ and none has a majority, all members that delivered one.
 */
record VerifyReport(boolean equal, long index, List<String> differing, List<Node> nodes) {

  /** The hash and the counts are null if there is an error. */
  record Node(String id, String address, String sha256, Long keys, Long bytes, String error) {}

  static VerifyReport of(Verification result) {
    return new VerifyReport(
        result.equal(),
        result.index(),
        differing(result.nodes()),
        result.nodes().stream().map(VerifyReport::node).toList());
  }

  private static Node node(Verification.Node node) {
    return new Node(
        node.peer().id(),
        node.peer().address(),
        node.digest().map(Digest::sha256).orElse(null),
        node.digest().map(Digest::keys).orElse(null),
        node.digest().map(Digest::bytes).orElse(null),
        node.error());
  }

  private static List<String> differing(List<Verification.Node> nodes) {
    Map<Digest, Long> votes =
        nodes.stream()
            .flatMap(node -> node.digest().stream())
            .collect(groupingBy(digest -> digest, counting()));
    if (votes.size() < 2) {
      return List.of();
    }
    Optional<Digest> majority =
        votes.keySet().stream().filter(digest -> votes.get(digest) > nodes.size() / 2).findAny();
    return nodes.stream()
        .filter(node -> node.digest().isPresent() && !node.digest().equals(majority))
        .map(node -> node.peer().id())
        .toList();
  }

  void print(PrintWriter out) {
    out.printf(Locale.ROOT, "Replicas at log index %,d%n", index);
    TextTable table = new TextTable("Node", "Keys", "Bytes", "SHA-256");
    List<Node> hashed = nodes.stream().filter(node -> node.sha256() != null).toList();
    hashed.forEach(node -> table.add(node.id(), node.keys(), node.bytes(), node.sha256()));
    table.print(out);
    out.println();
    nodes.stream()
        .filter(node -> node.sha256() == null)
        .forEach(node ->
            out.println(PlainText.of("Node " + node.id() + " delivered no hash: " + node.error())));
    out.println(verdict(hashed.size()));
  }

  private String verdict(int hashed) {
    if (equal) {
      return "All replicas are equal.";
    }
    if (differing.isEmpty()) {
      return "Incomplete: %d of %d members delivered a hash%s."
          .formatted(hashed, nodes.size(), hashed > 1 ? ", and those are equal" : "");
    }
    if (differing.size() == hashed) {
      return "The replicas differ, and no majority agrees. Back up every node, then stop them and"
          + " run 'levee check' on each.";
    }
    return ("Different from the majority: %s. Replace such a node: run 'levee cluster remove',"
            + " stop it, move its directory away, start it, and run 'levee cluster add'.")
        .formatted(String.join(", ", differing));
  }
}
