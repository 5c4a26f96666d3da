package io.levee.cli.cluster;

import io.levee.cli.console.Plural;
import io.levee.store.PlainText;
import io.levee.store.cluster.StopCheck;
import java.io.PrintWriter;
import java.util.List;

/** The result of {@code levee cluster prepare-stop}. {@code leader} is null if there is none. */
record StopReport(
    String node,
    boolean safe,
    int majority,
    List<String> remaining,
    List<String> problems,
    String leader,
    boolean handedOver) {

  static StopReport of(StopCheck check) {
    return new StopReport(
        check.nodeId(),
        check.safe(),
        check.majority(),
        check.remaining(),
        check.problems(),
        check.leaderId().orElse(null),
        check.handedOver());
  }

  void print(PrintWriter out) {
    problems.forEach(problem -> out.println(PlainText.of(problem)));
    if (handedOver) {
      out.println(PlainText.of("Node " + node + " has handed the leadership to " + leader + "."));
    } else if (node.equals(leader)) {
      out.println(PlainText.of("Node " + node + " is still the leader."));
    }
    out.println(
        PlainText.of(
            "%s to stop node %s: that leaves %s%s, and the majority is %d."
                .formatted(
                    safe ? "Safe" : "Not safe",
                    node,
                    Plural.of(remaining.size(), "healthy member"),
                    remaining.isEmpty() ? "" : " (" + String.join(", ", remaining) + ")",
                    majority)));
  }
}
