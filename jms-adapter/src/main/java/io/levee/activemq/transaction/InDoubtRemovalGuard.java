package io.levee.activemq.transaction;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.access.PlainLogger;
import io.levee.activemq.access.Request;
import io.levee.activemq.host.PrivateMembers;
import io.levee.activemq.schema.BrokerDestinations;
import io.levee.activemq.schema.JmsSubscriptions;
import io.levee.store.BranchId;
import io.levee.store.BranchInfo;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import io.levee.store.MessageStore;
import jakarta.jms.JMSException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.TimerTask;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.DurableTopicSubscription;
import org.apache.activemq.broker.region.RegionBroker;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.broker.region.TopicRegion;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ConsumerInfo;
import org.apache.activemq.command.RemoveSubscriptionInfo;
import org.apache.activemq.util.SubscriptionKey;
import org.slf4j.Logger;

/**
 * Rejects the removal of a destination or subscription that an in-doubt branch uses, before the
 * broker changes anything. Otherwise the broker would purge and unregister the queue before the
 * store refuses the removal, leaving the queue unusable until a restart. This also covers the
 * broker's automatic removal of inactive queues. A branch that would be prepared during a removal
 * waits for its end.
 *
 * <p>Under load some branch is always prepared, so a removal waits briefly for those that are.
 */
public final class InDoubtRemovalGuard {

  /** A prepared branch that forbids a removal, and the start of the error. */
  private record Need(BranchInfo branch, String refusal) {}

  /** How long one attempt waits for each branch. Its commit can be behind a waiting prepare. */
  private static final Duration WAIT = Duration.ofMillis(500);

  /** A branch that has been prepared for so long is in doubt, and not worth a wait. */
  private static final Duration IN_DOUBT_AFTER = Duration.ofSeconds(5);

  private static final int MAX_ATTEMPTS = 5;
  private static final long POLL_MILLIS = 5;

  private final RegionBroker regions;
  private final BranchAccess branches;

  public InDoubtRemovalGuard(Broker broker, BranchAccess branches) {
    this.regions = (RegionBroker) broker.getAdaptor(RegionBroker.class);
    this.branches = branches;
  }

  /** Call before the broker loads its subscriptions. */
  public void start() {
    long period = regions.getBrokerService().getOfflineDurableSubscriberTaskSchedule();
    PrivateMembers.replaceCleanup(topics(), new OfflineSubscriptionSweep(), period);
  }

  private TopicRegion topics() {
    return (TopicRegion) regions.getTopicRegion();
  }

  public void removeDestination(ActiveMQDestination destination, Request removal) throws Exception {
    if (destination.isTemporary()) {
      removal.run();
      return;
    }
    Destination storeDestination = BrokerDestinations.toStored(destination);
    whenNotNeeded(
        storeDestination,
        () ->
            branches
                .call(store -> store.dtx().needing(storeDestination))
                .map(branch -> new Need(branch, storeDestination + " cannot be removed")),
        removal);
  }

  /** Holds back new prepares that use {@code name}, and runs {@code removal} if none is left. */
  private void whenNotNeeded(Object name, Callable<Optional<Need>> obstacle, Request removal)
      throws Exception {
    BranchId previous = null;
    for (int attempt = 1; ; attempt++) {
      Optional<Need> needing =
          branches
              .gate()
              .removalLocks()
              .removingFromBroker(
                  name,
                  () -> {
                    Optional<Need> left = awaitCompletion(obstacle);
                    if (left.isEmpty()) {
                      removal.run();
                    }
                    return left;
                  });
      if (needing.isEmpty()) {
        return;
      }
      if (attempt == MAX_ATTEMPTS
          || needing.get().branch().id().equals(previous)
          || isOld(needing.get().branch())) {
        throw new JMSException(
            "%s while an XA branch uses it. %s must be committed or rolled back first."
                .formatted(
                    needing.get().refusal(), BranchRecovery.described(needing.get().branch())));
      }
      previous = needing.get().branch().id();
      Thread.sleep(
          WAIT.toMillis() / 5); // lets the waiting prepares and the commits behind them pass
    }
  }

  /** Returns the first branch that does not complete in time. */
  private static Optional<Need> awaitCompletion(Callable<Optional<Need>> obstacle)
      throws Exception {
    BranchId awaited = null;
    long deadline = 0;
    Optional<Need> needing = obstacle.call();
    while (needing.isPresent() && !isOld(needing.get().branch())) {
      if (!needing.get().branch().id().equals(awaited)) {
        awaited = needing.get().branch().id();
        deadline = System.nanoTime() + WAIT.toNanos();
      } else if (System.nanoTime() - deadline > 0) {
        break;
      }
      Thread.sleep(POLL_MILLIS);
      needing = obstacle.call();
    }
    return needing;
  }

  private static boolean isOld(BranchInfo branch) {
    return System.currentTimeMillis() - branch.preparedAtMillis() > IN_DOUBT_AFTER.toMillis();
  }

  public void removeSubscription(RemoveSubscriptionInfo info, Request removal) throws Exception {
    whenSubscriptionNotNeeded(info.getClientId(), info.getSubscriptionName(), "removed", removal);
  }

  /** To change a durable subscription, the broker first removes it. */
  public Subscription addDurableConsumer(
      ConnectionContext context, ConsumerInfo info, Callable<Subscription> add) throws Exception {
    if (!changesSubscription(context, info)) {
      return add.call();
    }
    AtomicReference<Subscription> added = new AtomicReference<>();
    whenSubscriptionNotNeeded(
        context.getClientId(), info.getSubscriptionName(), "changed", () -> added.set(add.call()));
    return added.get();
  }

  private boolean changesSubscription(ConnectionContext context, ConsumerInfo wanted) {

    Subscription existing =
        topics().lookupSubscription(wanted.getSubscriptionName(), context.getClientId());
    if (existing == null) {
      return false;
    }
    ConsumerInfo current = existing.getConsumerInfo();
    return !Objects.equals(current.getSelector(), wanted.getSelector())
        || current.isNoLocal() != wanted.isNoLocal()
        || !current.getDestination().equals(wanted.getDestination());
  }

  private void whenSubscriptionNotNeeded(
      String clientId, String subscription, String action, Request removal) throws Exception {
    Bytes name = JmsSubscriptions.name(clientId, subscription);
    Function<Destination, String> refusal =
        topic ->
            "The durable subscription %s of %s cannot be %s".formatted(subscription, topic, action);
    whenNotNeeded(name, () -> branches.call(store -> needing(store, name, refusal)), removal);
  }

  private static Optional<Need> needing(
      MessageStore store, Bytes subscription, Function<Destination, String> refusal) {
    if (store.dtx().list(0, 1).items().isEmpty()) { // saves a visit to every destination
      return Optional.empty();
    }
    for (DestinationInfo each : store.destinations()) {
      Optional<BranchInfo> branch = store.dtx().needing(each.destination(), subscription);
      if (branch.isPresent()) {
        return Optional.of(new Need(branch.get(), refusal.apply(each.destination())));
      }
    }
    return Optional.empty();
  }

  /**
   * Applies {@code offlineDurableSubscriberTimeout} in place of the broker's own task, which passes
   * no filter. That task forgets a subscription before the store can refuse its removal, and never
   * tries again.
   */
  private final class OfflineSubscriptionSweep extends TimerTask {

    private static final Logger LOG = PlainLogger.of(AdapterLog.NAME);

    @Override
    public void run() {
      topics().getDurableSubscriptions().forEach(this::removeIfExpired);
    }

    private void removeIfExpired(SubscriptionKey key, DurableTopicSubscription subscription) {
      if (!isExpired(subscription)) {
        return;
      }
      try {
        whenSubscriptionNotNeeded(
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
      long timeout = regions.getBrokerService().getOfflineDurableSubscriberTimeout();
      return !subscription.isActive()
          && since != -1
          && System.currentTimeMillis() - since >= timeout;
    }

    private void remove(SubscriptionKey key) throws Exception {
      RemoveSubscriptionInfo info = new RemoveSubscriptionInfo();
      info.setClientId(key.getClientId());
      info.setSubscriptionName(key.getSubscriptionName());
      ConnectionContext context = new ConnectionContext();
      context.setBroker(regions);
      context.setClientId(key.getClientId());
      topics().removeSubscription(context, info);
    }
  }
}
