package io.levee.ratis.node;

import io.levee.ratis.control.ControlException;
import io.levee.ratis.control.NodeReport;
import io.levee.store.cluster.ReplicaRole;
import java.util.Comparator;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes the leader's role on, so that the cluster need not wait for an election timeout. */
final class Handover {

  private static final Logger log = LoggerFactory.getLogger(RatisReplica.class);

  private Handover() {}

  /**
   * With {@code onlyIfWanted}, only to a node where the application waits for the store.
   *
   * @return false if no healthy follower could take over
   */
  static boolean run(NodeContext node, RaftNode raft, boolean onlyIfWanted, String reason) {
    Optional<String> successor =
        node.askOthers(raft.members()).reports().values().stream()
            .filter(report -> report.status().role() == ReplicaRole.FOLLOWER)
            .filter(report -> !report.isDamaged() && !report.isStalled())
            .filter(report -> report.wantsToLead() || !onlyIfWanted)
            .max(
                Comparator.comparing(NodeReport::wantsToLead)
                    .thenComparingLong(report -> report.status().appliedIndex()))
            .map(report -> report.status().nodeId());
    if (successor.isPresent()) {
      try {
        raft.transfer(successor.get(), node.options().electionTimeout().multipliedBy(2), reason);
      } catch (ControlException e) {
        log.warn("Node {} could not hand leadership over: {}", node.self().id(), e.getMessage());
      }
    }
    return successor.isPresent();
  }
}
