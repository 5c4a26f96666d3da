package io.levee.monitor;

import io.levee.activemq.admin.MonitoredBroker;
import io.levee.store.FlowControlReason;
import io.levee.store.MessageStore;
import io.levee.store.StoreMetrics;
import io.levee.store.cluster.ReplicaStatus;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/** A broker without replication, whose phase the test sets. */
class StubBroker implements MonitoredBroker {

  volatile Phase phase;
  private final Optional<MessageStore> store;

  StubBroker(Phase phase, Optional<MessageStore> store) {
    this.phase = phase;
    this.store = store;
  }

  @Override
  public Phase phase() {
    return phase;
  }

  @Override
  public boolean isReplicated() {
    return false;
  }

  @Override
  public Optional<String> firstFailure() {
    return Optional.empty();
  }

  @Override
  public Optional<Disk> disk() {
    return Optional.empty();
  }

  @Override
  public Optional<MessageStore> store() {
    return store;
  }

  @Override
  public Optional<StoreMetrics> metrics() {
    return store.map(MessageStore::metrics);
  }

  @Override
  public Optional<ReplicaStatus> replicaStatus() {
    return Optional.empty();
  }

  @Override
  public OptionalLong leaderCommitIndex() {
    return OptionalLong.empty();
  }

  @Override
  public int maxDestinations() {
    return 10;
  }

  @Override
  public Optional<String> brokerName() {
    return Optional.empty();
  }

  @Override
  public Map<String, Long> quotaLimits() {
    return Map.of();
  }

  @Override
  public Map<String, Long> quotaUsage() {
    return Map.of();
  }

  @Override
  public Map<String, Long> quotaDrops() {
    return Map.of();
  }

  @Override
  public Optional<Set<String>> pausedDestinations() {
    return Optional.empty();
  }

  @Override
  public Optional<Set<FlowControlReason>> flowControlReasons() {
    return Optional.empty();
  }
}
