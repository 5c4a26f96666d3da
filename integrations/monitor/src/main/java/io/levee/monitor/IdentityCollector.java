package io.levee.monitor;

import io.levee.store.PlainText;
import io.levee.store.cluster.ReplicaStatus;
import io.prometheus.metrics.model.registry.Collector;
import io.prometheus.metrics.model.snapshots.InfoSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot.InfoDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * {@code levee_broker_info}, by which alerts tell brokers and clusters in one scrape job apart. A
 * pod's address changes, and these labels do not.
 */
final class IdentityCollector implements Collector {

  private final Supplier<Optional<String>> brokerName;
  private final Supplier<Optional<ReplicaStatus>> node;

  IdentityCollector(Supplier<Optional<String>> brokerName, Supplier<Optional<ReplicaStatus>> node) {
    this.brokerName = brokerName;
    this.node = node;
  }

  @Override
  public InfoSnapshot collect() {
    InfoSnapshot.Builder info =
        InfoSnapshot.builder()
            .name("levee_broker")
            .help("The broker's name, and the id of its cluster if it is replicated");
    brokerName
        .get()
        .flatMap(this::labels)
        .ifPresent(labels -> info.dataPoint(new InfoDataPointSnapshot(labels)));
    return info.build();
  }

  /** Empty for a node that does not know its cluster yet, which would count as a single broker. */
  private Optional<Labels> labels(String name) {
    Labels single = Labels.of("broker_name", PlainText.of(name));
    Optional<ReplicaStatus> status = node.get();
    return status.isEmpty()
        ? Optional.of(single)
        : status.get().clusterId().map(id -> single.add("cluster_id", id));
  }
}
