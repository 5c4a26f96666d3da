package io.levee.activemq.transaction;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.access.PlainLogger;
import io.levee.activemq.host.PrivateMembers;
import java.util.TimerTask;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.DurableTopicSubscription;
import org.apache.activemq.broker.region.RegionBroker;
import org.apache.activemq.broker.region.TopicRegion;
import org.apache.activemq.command.RemoveSubscriptionInfo;
import org.apache.activemq.util.SubscriptionKey;
import org.slf4j.Logger;

/**
 * Applies {@code offlineDurableSubscriberTimeout} in place of the broker's own task, which passes
 * no filter. That task forgets a subscription before the store can refuse its removal, and never
 * tries again.
 */
final class OfflineSubscriptionSweep extends TimerTask {

  private static final Logger LOG = PlainLogger.of(AdapterLog.NAME);

  private final RegionBroker broker;
  private final TopicRegion topics;
  private final InDoubtRemovalGuard guard;

  private OfflineSubscriptionSweep(RegionBroker broker, InDoubtRemovalGuard guard) {
    this.broker = broker;
    this.guard = guard;
    topics = (TopicRegion) broker.getTopicRegion();
  }

  /** Call before the broker loads its subscriptions. */
  static void install(RegionBroker broker, InDoubtRemovalGuard guard) {
    OfflineSubscriptionSweep sweep = new OfflineSubscriptionSweep(broker, guard);
    PrivateMembers.replaceCleanup(
        sweep.topics, sweep, broker.getBrokerService().getOfflineDurableSubscriberTaskSchedule());
  }

  @Override
  public void run() {
    topics.getDurableSubscriptions().forEach(this::removeIfExpired);
  }

  private void removeIfExpired(SubscriptionKey key, DurableTopicSubscription subscription) {
    if (!isExpired(subscription)) {
      return;
    }
    try {
      guard.whenSubscriptionNotNeeded(
          key.getClientId(),
          key.getSubscriptionName(),
          "removed",
          () -> {
            if (isExpired(subscription)) { // its client can have come back during the wait
              LOG.info("Destroying durable subscriber due to inactivity: {}", subscription);
              remove(key);
            }
          });
    } catch (Exception e) {
      LOG.warn("Cannot remove the offline durable subscription {}; trying again later", key, e);
    }
  }

  private boolean isExpired(DurableTopicSubscription subscription) {
    long since = subscription.getOfflineTimestamp();
    long timeout = broker.getBrokerService().getOfflineDurableSubscriberTimeout();
    return !subscription.isActive() && since != -1 && System.currentTimeMillis() - since >= timeout;
  }

  private void remove(SubscriptionKey key) throws Exception {
    RemoveSubscriptionInfo info = new RemoveSubscriptionInfo();
    info.setClientId(key.getClientId());
    info.setSubscriptionName(key.getSubscriptionName());
    ConnectionContext context = new ConnectionContext();
    context.setBroker(broker);
    context.setClientId(key.getClientId());
    topics.removeSubscription(context, info);
  }
}
