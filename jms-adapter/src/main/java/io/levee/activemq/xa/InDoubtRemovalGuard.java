package io.levee.activemq.xa;

import io.levee.activemq.access.RemovalLocks;
import io.levee.activemq.codec.JmsSubscriptions;
import io.levee.store.BranchInfo;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import io.levee.store.MessageStore;
import jakarta.jms.JMSException;
import java.util.Objects;
import java.util.Optional;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.BrokerFilter;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.RegionBroker;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.broker.region.TopicRegion;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ConsumerInfo;
import org.apache.activemq.command.RemoveSubscriptionInfo;

/**
 * Rejects the removal of a destination or subscription that an in-doubt branch uses, before the
 * broker changes anything. Otherwise the broker would purge and unregister the queue before the
 * store refuses the removal, leaving the queue unusable until a restart. This also covers the
 * broker's automatic removal of inactive queues. A branch that would be prepared during a removal
 * waits for its end.
 */
public final class InDoubtRemovalGuard extends BrokerFilter {

  private interface Removal {
    void run() throws Exception;
  }

  private final BranchAccess branches;

  public InDoubtRemovalGuard(Broker next, BranchAccess branches) {
    super(next);
    this.branches = branches;
  }

  @Override
  public void removeDestination(
      ConnectionContext context, ActiveMQDestination destination, long timeout) throws Exception {
    remove(destination, () -> super.removeDestination(context, destination, timeout));
  }

  @Override
  public void removeDestinationInfo(
      ConnectionContext context, org.apache.activemq.command.DestinationInfo info)
      throws Exception {
    remove(info.getDestination(), () -> super.removeDestinationInfo(context, info));
  }

  private void remove(ActiveMQDestination destination, Removal removal) throws Exception {
    if (destination.isTemporary()) {
      removal.run();
      return;
    }
    String name = destination.getPhysicalName();
    Destination place = destination.isQueue() ? Destination.queue(name) : Destination.topic(name);
    withoutPrepares(
        place,
        () -> {
          requireNotNeeded(place);
          removal.run();
          return null;
        });
  }

  private <T> T withoutPrepares(Object name, RemovalLocks.Step<T, Exception> removal)
      throws Exception {
    return branches.gate().removalLocks().removingFromBroker(name, removal);
  }

  private void requireNotNeeded(Destination place) throws Exception {
    Optional<BranchInfo> needing = branches.gate().ask(store -> store.dtx().needing(place));
    if (needing.isPresent()) {
      throw new JMSException(
          "%s cannot be removed while an XA branch uses it. %s must be committed or rolled back first."
              .formatted(place, BranchRecovery.described(needing.get())));
    }
  }

  @Override
  public void removeSubscription(ConnectionContext context, RemoveSubscriptionInfo info)
      throws Exception {
    withoutPrepares(
        JmsSubscriptions.name(info.getClientId(), info.getSubscriptionName()),
        () -> {
          requireSubscriptionNotNeeded(info.getClientId(), info.getSubscriptionName(), "removed");
          super.removeSubscription(context, info);
          return null;
        });
  }

  /** To change a durable subscription, the broker first removes it. */
  @Override
  public Subscription addConsumer(ConnectionContext context, ConsumerInfo info) throws Exception {
    if (!info.isDurable() || !changesSubscription(context, info)) {
      return super.addConsumer(context, info);
    }
    return withoutPrepares(
        JmsSubscriptions.name(context.getClientId(), info.getSubscriptionName()),
        () -> {
          requireSubscriptionNotNeeded(
              context.getClientId(), info.getSubscriptionName(), "changed");
          return super.addConsumer(context, info);
        });
  }

  private boolean changesSubscription(ConnectionContext context, ConsumerInfo wanted) {
    TopicRegion topics =
        (TopicRegion) ((RegionBroker) getAdaptor(RegionBroker.class)).getTopicRegion();
    Subscription existing =
        topics.lookupSubscription(wanted.getSubscriptionName(), context.getClientId());
    if (existing == null) {
      return false;
    }
    ConsumerInfo current = existing.getConsumerInfo();
    return !Objects.equals(current.getSelector(), wanted.getSelector())
        || current.isNoLocal() != wanted.isNoLocal()
        || !current.getDestination().equals(wanted.getDestination());
  }

  private void requireSubscriptionNotNeeded(String clientId, String subscription, String action)
      throws Exception {
    Bytes name = JmsSubscriptions.name(clientId, subscription);
    for (DestinationInfo place : branches.gate().ask(MessageStore::destinations)) {
      Optional<BranchInfo> needing =
          branches.gate().ask(store -> store.dtx().needing(place.destination(), name));
      if (needing.isPresent()) {
        throw new JMSException(
            "The durable subscription %s of %s cannot be %s while an XA branch uses it. %s must be committed or rolled back first."
                .formatted(
                    subscription,
                    place.destination(),
                    action,
                    BranchRecovery.described(needing.get())));
      }
    }
  }
}
