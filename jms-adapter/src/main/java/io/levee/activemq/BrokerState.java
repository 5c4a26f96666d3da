package io.levee.activemq;

import io.levee.activemq.admin.MonitoredBroker;
import io.levee.activemq.destination.StoreHandle;
import io.levee.activemq.limit.DiskSpaceCheck;
import io.levee.store.FlowControlReason;
import io.levee.store.MessageStore;
import io.levee.store.StoreMetrics;
import io.levee.store.cluster.ReplicaStatus;
import java.io.File;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.Locker;

/** One start of an adapter and its broker, as the HTTP endpoint sees it. */
final class BrokerState implements MonitoredBroker {

  private final BrokerService broker;
  private final StoreHandle handle;
  private final BrokerNode node;
  private final int maxDestinations;
  private final File directory;
  private final Supplier<Optional<Set<FlowControlReason>>> flowControl;
  private volatile Locker awaited;
  private volatile Optional<String> failure = Optional.empty();

  /** {@code broker} is null without a broker, and {@code locker} without a lock. */
  BrokerState(
      BrokerService broker,
      Locker locker,
      StoreHandle handle,
      BrokerNode node,
      File directory,
      int maxDestinations,
      Supplier<Optional<Set<FlowControlReason>>> flowControl) {
    this.broker = broker;
    this.awaited = locker;
    this.handle = handle;
    this.node = node;
    this.directory = directory;
    this.maxDestinations = maxDestinations;
    this.flowControl = flowControl;
  }

  void lockAcquired() {
    awaited = null;
  }

  void storeFailed(IOException cause) {
    if (failure.isEmpty()) {
      failure = Optional.of(Objects.requireNonNullElse(cause.getCause(), cause).getMessage());
    }
  }

  @Override
  public boolean isReplicated() {
    return node.locker() != null;
  }

  @Override
  public Optional<String> firstFailure() {
    return failure;
  }

  @Override
  public Optional<Disk> disk() {
    return directory.isDirectory()
        ? Optional.of(
            new Disk(
                directory.getUsableSpace(),
                DiskSpaceCheck.limitBytes(handle.options().diskReserveBytes())))
        : Optional.empty();
  }

  @Override
  public Phase phase() {
    if (broker != null && broker.isStopping()) {
      return broker.isRestartRequested() ? Phase.RESTARTING : Phase.STOPPING;
    }
    if (node.isDeposed()) {
      return Phase.RESTARTING;
    }
    Locker locker = awaited;
    if (locker != null) {
      // A file locker that has not met another owner is still writing its file.
      boolean writing = locker instanceof LeveeFileLocker file && !file.hasWaited();
      return writing ? Phase.STARTING : Phase.STANDBY;
    }
    boolean started = handle.current().isPresent() && (broker == null || broker.isStarted());
    return started ? Phase.ACTIVE : Phase.STARTING;
  }

  @Override
  public Optional<MessageStore> store() {
    return handle.current().map(open -> open.gate().unguarded());
  }

  @Override
  public Optional<StoreMetrics> metrics() {
    return handle.metrics();
  }

  @Override
  public Optional<ReplicaStatus> replicaStatus() {
    return node.status();
  }

  @Override
  public OptionalLong leaderCommitIndex() {
    return node.leaderCommitIndex();
  }

  @Override
  public int maxDestinations() {
    return maxDestinations;
  }

  @Override
  public Optional<String> brokerName() {
    return Optional.ofNullable(broker).map(BrokerService::getBrokerName);
  }

  @Override
  public Map<String, Long> quotaLimits() {
    return handle.quotas().limits();
  }

  @Override
  public Map<String, Long> quotaUsage() {
    return handle.quotaUsage();
  }

  @Override
  public Map<String, Long> quotaDrops() {
    return handle.quotas().drops();
  }

  @Override
  public Optional<Set<String>> pausedDestinations() {
    return handle.pausedDestinations();
  }

  @Override
  public Optional<Set<FlowControlReason>> flowControlReasons() {
    return flowControl.get();
  }
}
