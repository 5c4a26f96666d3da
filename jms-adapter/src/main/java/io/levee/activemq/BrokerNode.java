package io.levee.activemq;

import io.levee.activemq.admin.AdapterMBean;
import io.levee.activemq.lifecycle.LeaderFence;
import io.levee.activemq.lifecycle.LeaderLocker;
import io.levee.activemq.lifecycle.NodeSettings;
import io.levee.activemq.lifecycle.OtherBroker;
import io.levee.store.cluster.ReplicaStatus;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalLong;
import javax.management.JMException;
import org.apache.activemq.broker.BrokerService;

/** The adapter's node of a replicated store, over the adapter's starts and stops. */
final class BrokerNode implements LeaderFence.Leader {

  private volatile LeaderLocker locker;
  private volatile AdapterMBean mbean;
  private volatile Runnable whenStarted = () -> {};

  /**
   * Starts the node and its MBean, and returns the locker in which the broker waits.
   *
   * @param broker the adapter's broker, or null
   */
  LeaderLocker start(NodeSettings settings, BrokerService broker, String brokerName)
      throws IOException {
    LeaderLocker started = new LeaderLocker(settings, broker);
    locker = started;
    try {
      if (!brokerName.isEmpty()) {
        OtherBroker.noteOpened(brokerName, settings.directory());
      }
      if (broker != null && broker.isUseJmx() && !broker.isStopping()) {
        mbean =
            AdapterMBean.registerReplication(
                broker,
                new ReplicationView(started.replica()::status, started.replica()::scrubber));
      }
    } catch (Exception e) {
      started.cancelWait();
      throw new IOException("Cannot start the node in " + settings.directory() + ": " + e, e);
    }
    whenStarted.run();
    return started;
  }

  /** Runs {@code action} on the broker's starting thread, before it waits for the leadership. */
  void whenStarted(Runnable action) {
    whenStarted = action;
  }

  /** The locker of the last {@link #start}. */
  LeaderLocker locker() {
    return locker;
  }

  @Override
  public boolean isDeposed() {
    LeaderLocker current = locker;
    return current != null && current.isDeposed();
  }

  @Override
  public void confirm() {
    Optional.ofNullable(locker).ifPresent(LeaderLocker::confirm);
  }

  Optional<ReplicaStatus> status() {
    return Optional.ofNullable(locker).map(current -> current.replica().status());
  }

  OptionalLong leaderCommitIndex() {
    LeaderLocker current = locker;
    return current == null ? OptionalLong.empty() : current.replica().leaderCommitIndex();
  }

  void cancelWait() {
    Optional.ofNullable(locker).ifPresent(LeaderLocker::cancelWait);
  }

  void beforeStop() {
    Optional.ofNullable(locker).ifPresent(LeaderLocker::beforeStop);
  }

  void cancelRestart() {
    Optional.ofNullable(locker).ifPresent(LeaderLocker::cancelRestart);
  }

  void unregisterMBean() throws JMException {
    AdapterMBean registered = mbean;
    mbean = null;
    if (registered != null) {
      registered.unregister();
    }
  }
}
