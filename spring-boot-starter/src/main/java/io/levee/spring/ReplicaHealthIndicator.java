package io.levee.spring;

import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.store.cluster.ReplicaRole;
import io.levee.store.cluster.ReplicaStatus;
import java.util.Optional;
import java.util.function.Supplier;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;

/** Adds the node to the store's health. A standby has no open store, and is healthy. */
final class ReplicaHealthIndicator implements HealthIndicator {

  private final LeveePersistenceAdapter adapter;
  private final HealthIndicator store;
  private final Supplier<Optional<Throwable>> failure;

  /** {@code failure} supplies the reason why no broker will be started again. */
  ReplicaHealthIndicator(LeveePersistenceAdapter adapter, Supplier<Optional<Throwable>> failure) {
    this.adapter = adapter;
    this.store = new LeveeHealthIndicator(adapter::metrics);
    this.failure = failure;
  }

  @Override
  public Health health() {
    return adapter.replicaStatus().map(this::withNode).orElseGet(store::health);
  }

  private Health withNode(ReplicaStatus node) {
    return status(node)
        .withDetail("role", node.role().name())
        .withDetail("term", node.term())
        .withDetail("leader", node.leaderId().orElse(""))
        .withDetail("lag", node.lag())
        .build();
  }

  private Health.Builder status(ReplicaStatus node) {
    Optional<Throwable> fatal = failure.get();
    if (fatal.isPresent()) {
      return Health.down().withDetail("reason", fatal.get().toString());
    }
    if (node.role() == ReplicaRole.FAILED || node.role() == ReplicaRole.STOPPED) {
      return Health.down().withDetail("reason", reason("The node has stopped.", node));
    }
    if (node.leaderId().isEmpty()) {
      return Health.outOfService().withDetail("reason", reason("No leader is known.", node));
    }
    if (node.role() != ReplicaRole.LEADER || adapter.metrics().isEmpty()) {
      return Health.up();
    }
    Health open = store.health();
    return Health.status(open.getStatus()).withDetails(open.getDetails());
  }

  private static String reason(String summary, ReplicaStatus node) {
    return (summary + " " + node.detail()).strip();
  }
}
