package io.levee.spring;

import io.levee.activemq.BrokerSupervisor;
import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.store.StoreMetrics;
import io.levee.store.StoreStatus;
import io.levee.store.cluster.ReplicaRole;
import io.levee.store.cluster.ReplicaStatus;
import java.util.Optional;
import org.springframework.beans.factory.ObjectProvider;

/** Reports whether the store accepts messages. A standby has no open store, and is healthy. */
final class BrokerHealthCheck {

  private final LeveePersistenceAdapter adapter;
  private final ObjectProvider<BrokerSupervisor> supervisor;
  private final ObjectProvider<ClusterConnections> connections;

  BrokerHealthCheck(
      LeveePersistenceAdapter adapter,
      ObjectProvider<BrokerSupervisor> supervisor,
      ObjectProvider<ClusterConnections> connections) {
    this.adapter = adapter;
    this.supervisor = supervisor;
    this.connections = connections;
  }

  HealthReport report() {
    return adapter
        .replicaStatus()
        .map(this::withNode)
        .or(this::openStore)
        .orElseGet(() -> HealthReport.down("The store is not open."));
  }

  private Optional<HealthReport> openStore() {
    return adapter.metrics().map(BrokerHealthCheck::store);
  }

  private static HealthReport store(StoreMetrics metrics) {
    StoreStatus status = metrics.status();
    if (!status.failure().isEmpty()) {
      return HealthReport.down(status.failure());
    }
    HealthReport report =
        status.usableDiskBytes() > status.reserveBytes()
            ? HealthReport.up()
            : HealthReport.outOfService(
                "Free disk space is down to the reserve, so producers are blocked.");
    return report
        .with("diskBytes", status.diskBytes())
        .with("usableDiskBytes", status.usableDiskBytes())
        .with("reserveBytes", status.reserveBytes())
        .with("branchesInDoubt", metrics.branchesInDoubt());
  }

  private HealthReport withNode(ReplicaStatus node) {
    return status(node)
        .with("role", node.role().name())
        .with("term", node.term())
        .with("leader", node.leaderId().orElse(""))
        .with("lag", node.lag());
  }

  private HealthReport status(ReplicaStatus node) {
    Optional<Throwable> fatal =
        Optional.ofNullable(supervisor.getIfUnique()).flatMap(BrokerSupervisor::failure);
    if (fatal.isPresent()) {
      return HealthReport.down(fatal.get().toString());
    }
    if (node.role() == ReplicaRole.FAILED || node.role() == ReplicaRole.STOPPED) {
      return HealthReport.down(reason("The node has stopped.", node));
    }
    if (node.leaderId().isEmpty()) {
      return HealthReport.outOfService(reason("No leader is known.", node));
    }
    if (connections.stream().anyMatch(ClusterConnections::hasStranded)) {
      return HealthReport.outOfService(
          "A JMS connection cannot reach the leader. Check " + BrokerConnection.BROKER_URL + ".");
    }
    return node.role() == ReplicaRole.LEADER
        ? openStore().orElseGet(HealthReport::up)
        : HealthReport.up();
  }

  private static String reason(String summary, ReplicaStatus node) {
    return (summary + " " + node.detail()).strip();
  }
}
