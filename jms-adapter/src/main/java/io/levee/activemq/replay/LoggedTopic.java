package io.levee.activemq.replay;

import io.levee.store.topic.Seek;
import jakarta.jms.InvalidSelectorException;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.Connection;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.RegionBroker;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.broker.region.Topic;
import org.apache.activemq.broker.region.TopicSubscription;
import org.apache.activemq.broker.region.policy.PolicyEntry;
import org.apache.activemq.broker.region.policy.PolicyMap;
import org.apache.activemq.command.ConnectionError;
import org.apache.activemq.command.ConsumerId;
import org.apache.activemq.command.Message;
import org.apache.activemq.store.TopicMessageStore;
import org.apache.activemq.transaction.Transaction;
import org.apache.activemq.usage.StoreUsage;

/**
 * A topic that appends every message it accepts to its log. It is a subclass, not a destination
 * filter: ActiveMQ casts destinations to {@link Topic}, and only the topic knows when a send has
 * passed its interceptors, expiry and flow control.
 */
final class LoggedTopic extends Topic {

  /** Nothing that waits is thrown away: what a consumer does not take yet stays in the log. */
  private static final int NO_LIMIT = -1;

  private final MessageLog log;
  private final ReplayingConsumers replaying;
  private final Map<ConsumerId, Replay> replays = new ConcurrentHashMap<>();

  /** Appended but not yet dispatched. Weak, because the topic is not told of rollbacks. */
  private final Set<Message> appended;

  private LoggedTopic(
      BrokerService service,
      Topic plain,
      MessageLog log,
      ReplayingConsumers replaying,
      Set<Message> appended)
      throws Exception {
    super(
        service,
        plain.getActiveMQDestination(),
        log.appendingOnAdd((TopicMessageStore) plain.getMessageStore(), appended::add),
        ((RegionBroker) service.getRegionBroker()).getDestinationStatistics(),
        service.getTaskRunnerFactory());
    this.log = log;
    this.replaying = replaying;
    this.appended = appended;
  }

  /** An initialized topic with the name, store and destination policy of {@code plain}. */
  static LoggedTopic like(
      Topic plain, BrokerService service, MessageLog log, ReplayingConsumers replaying)
      throws Exception {
    Set<Message> appended =
        Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));
    LoggedTopic topic = new LoggedTopic(service, plain, log, replaying, appended);
    PolicyMap policies = service.getDestinationPolicy();
    PolicyEntry policy = policies == null ? null : policies.getEntryFor(topic.destination);
    if (policy != null) {
      policy.configure(service.getRegionBroker(), topic);
    }
    topic.initialize();
    return topic;
  }

  /** A plain topic checks the store limit only if it has durable subscriptions. */
  @Override
  public void send(ProducerBrokerExchange producer, Message message) throws Exception {
    StoreUsage usage = systemUsage.getStoreUsage();
    if (usage.isFull(getStoreUsageHighWaterMark())) {
      waitForSpace(
          producer.getConnectionContext(),
          producer,
          usage,
          getStoreUsageHighWaterMark(),
          "Persistent store is Full: the topic " + getName() + " cannot keep the message");
    }
    appended.remove(message); // an earlier attempt with this id may have been rolled back
    super.send(producer, message);
  }

  /** Called at the end of an accepted send, while its transaction is still open. */
  @Override
  public void messageDelivered(ConnectionContext context, MessageReference reference) {
    Message message = reference.getMessage();
    if (message.isInTransaction() && context.isInTransaction()) {
      appendAtCommit(context.getTransaction(), message);
    }
    super.messageDelivered(context, reference);
  }

  private void appendAtCommit(Transaction transaction, Message message) {
    try {
      log.appendAtCommit(message, transaction, replaying::wakeAll);
      appended.add(message);
    } catch (IOException | RuntimeException e) {
      // The topic cannot take the message back. The commit fails and reports the cause.
      transaction.setRollbackOnly(e);
    }
  }

  /** Every accepted message passes here, including those that flow control had postponed. */
  @Override
  protected void dispatch(ConnectionContext context, Message message) throws Exception {
    if (appended.remove(message)) {
      wake();
    } else {
      CompletableFuture<Void> done =
          log.append(withoutTransaction(message))
              .whenComplete((unused, failure) -> afterAppend(context, message, failure));
      if (message.isResponseRequired()) {
        await(done);
      }
    }
    super.dispatch(context, message);
  }

  /** A postponed send skips {@link #messageDelivered}; by now its transaction has committed. */
  private static Message withoutTransaction(Message message) {
    if (!message.isInTransaction()) {
      return message;
    }
    Message copy = message.copy();
    copy.setTransactionId(null);
    return copy;
  }

  private static void await(CompletableFuture<Void> appended) throws Exception {
    try {
      appended.get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException refusal ? refusal : e;
    }
  }

  private void afterAppend(ConnectionContext context, Message message, Throwable failure) {
    if (failure == null) {
      wake();
    } else if (!message.isResponseRequired()) {
      getLog()
          .warn("Cannot log {} in {}: {}", message.getMessageId(), getName(), failure.toString());
      if (context.getConnection() != null) {
        report(context.getConnection(), failure);
      }
    }
  }

  private void report(Connection producer, Throwable failure) {
    Optional<JMSException> refusal = log.asRefusal(failure);
    if (refusal.isPresent()) {
      ConnectionError error = new ConnectionError();
      error.setException(refusal.get());
      producer.dispatchAsync(error);
    } else {
      producer.serviceExceptionAsync(new IOException(failure));
    }
  }

  private void wake() {
    replays.values().forEach(Replay::wake);
  }

  /** A replaying consumer takes no part in dispatch: it gets everything from the log. */
  @Override
  public void addSubscription(ConnectionContext context, Subscription subscription)
      throws Exception {
    ConsumerId id = subscription.getConsumerInfo().getConsumerId();
    Optional<ReplayingConsumer> consumer = replaying.find(id);
    if (consumer.isEmpty()) {
      super.addSubscription(context, subscription);
    } else if (!replays.containsKey(id)) {
      replay(context, subscription, consumer.get());
    }
  }

  private void replay(
      ConnectionContext context, Subscription subscription, ReplayingConsumer consumer)
      throws Exception {
    if (destination.equals(subscription.getActiveMQDestination()) && !destination.isPattern()) {
      requireInLog(consumer.from());
    }
    if (subscription instanceof TopicSubscription patient) {
      patient.setMaximumPendingMessages(NO_LIMIT);
    }
    ConsumerId id = subscription.getConsumerInfo().getConsumerId();
    Optional<Place> before = consumer.placeIn(getActiveMQDestination());
    Place place =
        before.isPresent()
            ? before.get()
            : new Place(log, getActiveMQDestination(), id.toString(), consumer.from());
    Replay replay =
        new Replay(log, this, subscription, place, consumer.given(), replaying.threads());
    subscription.add(context, this);
    getDestinationStatistics().getConsumers().increment();
    replays.put(id, replay);
    consumer.add(getActiveMQDestination(), replay);
    replay.wake();
  }

  /** A position beyond the end comes from another log, and its consumer would miss messages. */
  private void requireInLog(Seek from) throws IOException, InvalidSelectorException {
    if (from.from() != Seek.From.POSITION) {
      return;
    }
    long last = log.read(destination, Seek.end(), 1).next().offset();
    if (from.offset() > last) {
      throw new InvalidSelectorException(
          "the log of %s ends with position %d; nobody can begin with %d"
              .formatted(destination, last, from.offset() + 1));
    }
  }

  @Override
  public List<Subscription> getConsumers() {
    List<Subscription> all = new ArrayList<>(super.getConsumers());
    replays.values().forEach(replay -> all.add(replay.subscription()));
    return all;
  }

  @Override
  public boolean isSendAdvisoryIfNoConsumers() {
    return replays.isEmpty() && super.isSendAdvisoryIfNoConsumers();
  }

  @Override
  public void removeSubscription(
      ConnectionContext context, Subscription subscription, long lastDeliveredSequenceId)
      throws Exception {
    ConsumerId id = subscription.getConsumerInfo().getConsumerId();
    Replay replay = replays.remove(id);
    if (replay != null) {
      replay.stop();
      getDestinationStatistics().getConsumers().decrement();
      boolean closed = replaying.find(id).map(ReplayingConsumer::isLeaving).orElse(true);
      leave(id, replay.place(), context.getStopping().get() || !closed);
    }
    super.removeSubscription(context, subscription, lastDeliveredSequenceId);
  }

  /** No idle topic is removed under those who wait for its messages. */
  @Override
  public boolean canGC() {
    return replays.isEmpty() && super.canGC();
  }

  /** A consumer that goes with its connection may come back, and so may a topic that is removed. */
  private void leave(ConsumerId consumer, Place place, boolean mayComeBack) {
    try {
      if (mayComeBack) {
        place.store();
        replaying.awaitBack(log, getActiveMQDestination(), consumer.toString());
      } else {
        place.forget();
      }
    } catch (IOException e) {
      getLog().warn("The place of {} in {} is not up to date", consumer, getName(), e);
    }
  }
}
