package io.levee.activemq.admin;

import io.levee.activemq.destination.DestinationStore;
import io.levee.activemq.destination.SendPath;
import io.levee.activemq.destination.TopicStoreAdapter;
import io.levee.activemq.fanout.FanOutTransaction;
import io.levee.activemq.fanout.FanOuts;
import io.levee.activemq.host.PrivateMembers;
import io.levee.activemq.limit.InternalSend;
import io.levee.activemq.queue.PagedMessages;
import io.levee.activemq.schema.MessageCopies;
import io.levee.activemq.schema.Origin;
import io.levee.activemq.transaction.TransactionStoreAdapter;
import io.levee.leveldb.edit.Editor;
import io.levee.store.CommitDurability;
import io.levee.store.MessageStore;
import io.levee.store.StoreException;
import io.levee.store.StoreTransaction;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.RegionBroker;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.broker.region.Topic;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.command.ProducerInfo;
import org.apache.activemq.command.TransactionId;
import org.apache.activemq.filter.MessageEvaluationContext;
import org.apache.activemq.filter.NonCachedMessageEvaluationContext;
import org.apache.activemq.state.ProducerState;
import org.apache.activemq.transaction.Synchronization;

/**
 * Commits the copies of messages and the removal of the originals together. Closing it rolls it
 * back unless it has committed.
 */
final class EditTransaction implements AutoCloseable {

  /** What a copy passes on the way to its target. */
  enum Route {
    /** Nothing, as in a stopped store. The target has to store it. */
    DIRECT,
    /** The plug-ins. A virtual destination would give other queues the message again. */
    RETRY,
    /** All that a producer's message passes. */
    FORWARDED,
    /** The same, but the original stays. */
    COPY
  }

  /**
   * @param region null for a composite name
   */
  private record Target(Destination region, ProducerBrokerExchange producer, boolean forwards) {}

  private final Origin source;
  private final Route route;
  private final TransactionStoreAdapter transactions;
  private final FanOutTransaction transaction;
  private final TransactionId id;
  private final ConnectionContext context;
  private final MessageCopies copies;
  private final Map<ActiveMQDestination, Target> targets = new HashMap<>();
  private final Set<DestinationStore> guarded = new HashSet<>();
  private boolean spoiled;

  EditTransaction(Origin source, DestinationStore store, ConnectionContext caller, Route route) {
    this.source = source;
    this.route = route;
    transactions = store.session().transactions();
    transaction = new FanOutTransaction(transactions, CommitDurability.SYNC, false);
    id = transaction.getTransactionId();
    copies = new MessageCopies(store.gate());
    context = caller.copy();
    // The broker's shared context loses its filters if an inactivity sweep comes meanwhile.
    context.setBroker(caller.getBroker().getRoot());
    context.setTransaction(null);
    context.setTransactions(new ConcurrentHashMap<>(Map.of(id, transaction)));
    context.setProducerFlowControl(false);
    context.getStopping().set(true); // so that a full store fails a send instead of blocking it
  }

  static void requireRoom(Broker broker) throws IOException {
    if (broker.getBrokerService().getSystemUsage().getStoreUsage().isFull()) {
      throw new IOException(
          "The broker's store is full, so it cannot move or copy messages. Delete some, or free disk space.");
    }
  }

  void remove(Queue queue, Message message) throws IOException {
    message.setRegionDestination(queue);
    MessageAck ack = new MessageAck(message, MessageAck.STANDARD_ACK_TYPE, 1);
    ack.setDestination(queue.getActiveMQDestination());
    ack.setTransactionId(id);
    queue.acknowledge(context, null, ack, message);
  }

  /** Takes a message from the source's subscription. The caller updates the broker's cursor. */
  void settle(TopicStoreAdapter topic, long sequence) throws IOException {
    transactions.perform(
        id,
        CommitDurability.SYNC,
        collected -> collected.settle(topic, source.subscription().orElseThrow(), sequence));
  }

  /**
   * Sends the copy that replaces {@code original}, or returns why it would not reach its reader. A
   * quota does not apply to it.
   */
  Optional<String> resend(Message original, ActiveMQDestination name) throws Exception {
    Optional<String> obstacle =
        route == Route.RETRY ? copies.whyNotRetry(original) : copies.whyNotMove(original, name);
    return obstacle.isPresent()
        ? obstacle
        : InternalSend.because(InternalSend.EDIT, () -> sendCopy(original, name));
  }

  /** Sends a copy, or returns why the broker has not taken it. */
  Optional<String> sendCopy(Message original, ActiveMQDestination name) throws Exception {
    Target target = target(name);
    Message copy = original.copy();
    if (route == Route.COPY || target.forwards()) { // to any queue, which may hold the id
      copies.copy(copy, source, name);
    } else {
      copies.move(copy, source, name);
    }
    if (copy.isExpired()) { // a raw AMQP message has only now got its expiration
      return Optional.of(QueueEditor.EXPIRED);
    }
    copy.setTransactionId(id);
    copy.setBrokerInTime(System.currentTimeMillis());
    if (target.region() instanceof Topic topic) {
      SendPath.forgetEarlierVisit(topic, copy.getMessageId());
    }
    int steps = transaction.countCopies();
    int sends = transactions.countSends(id);
    boolean accepted = false;
    try {
      send(target, copy);
      accepted = follow(copy, target, transaction.copiesAfter(steps), sends);
      return accepted ? Optional.empty() : Optional.of("the broker would not store it in " + name);
    } finally {
      spoiled |= !accepted && (transaction.countCopies() > steps || transaction.isRollbackOnly());
    }
  }

  /** Whether a send that was not accepted has left a part of its work, so that none may commit. */
  boolean isSpoiled() {
    return spoiled;
  }

  private Target target(ActiveMQDestination name) throws Exception {
    Target target = targets.get(name);
    if (target == null) {
      target = open(name);
      targets.put(name, target);
    }
    return target;
  }

  private Target open(ActiveMQDestination name) throws Exception {
    ProducerBrokerExchange producer = new ProducerBrokerExchange();
    producer.setConnectionContext(context);
    producer.setProducerState(new ProducerState(new ProducerInfo()));
    producer.setMutable(true);
    if (name.isComposite()) {
      return new Target(null, producer, true);
    }
    Broker broker = context.getBroker();
    Destination outermost = broker.addDestination(context, name, false);
    Destination region = BrokerEditor.unwrap(outermost);
    if (route == Route.FORWARDED || route == Route.COPY) {
      return new Target(region, producer, FanOuts.forwards(outermost));
    }
    producer.setMutable(false); // so the broker does not look the destination up
    producer.setRegion(((RegionBroker) broker.getAdaptor(RegionBroker.class)).getRegion(name));
    producer.setRegionDestination(region);
    return new Target(region, producer, false);
  }

  private void send(Target target, Message copy) throws Exception {
    if (route != Route.DIRECT) {
      context.getBroker().send(target.producer(), copy);
      return;
    }
    context.setTransaction(transaction);
    try {
      target.region().send(target.producer(), copy);
    } finally {
      context.setTransaction(null);
    }
  }

  /** Prepares the destinations that have taken the copy, and returns whether there are any. */
  private boolean follow(Message copy, Target target, List<Synchronization> steps, int sendsBefore)
      throws IOException, InterruptedException {
    int stored = transactions.countSends(id) - sendsBefore;
    List<Message> queued = new ArrayList<>();
    steps.forEach(step -> PrivateMembers.sentMessage(step).ifPresent(queued::add));
    for (Message each : queued) {
      Queue queue = (Queue) each.getRegionDestination();
      awaitDeparture(queue, each.getMessageId());
      SendPath.forgetEarlierVisit(queue, each.getMessageId());
      guard(each, queue);
    }
    if (target.region() instanceof Topic topic && stored > queued.size()) {
      guard(copy, topic);
    }
    if (stored > 0 || route == Route.DIRECT) {
      return stored > 0;
    }
    return !queued.isEmpty() || (!steps.isEmpty() && !isUnheard(copy, target.region()));
  }

  /**
   * A dead letter is visible a moment before its queue forgets the original, and a retry in that
   * moment would be taken for a duplicate. Gives up after a second, because the caller holds locks.
   */
  private static void awaitDeparture(Queue queue, MessageId id) throws InterruptedException {
    for (int millis = 0; millis < 1000 && new PagedMessages(queue).get(id) != null; millis++) {
      Thread.sleep(1);
    }
  }

  /** A JMS topic that does not store a message drops it, unless a subscriber is waiting for it. */
  private static boolean isUnheard(Message copy, Destination target) throws IOException {
    if (!(target instanceof Topic topic && topic.getMessageStore() instanceof TopicStoreAdapter)) {
      return false;
    }
    MessageEvaluationContext evaluation = new NonCachedMessageEvaluationContext();
    evaluation.setDestination(topic.getActiveMQDestination());
    evaluation.setMessageReference(copy);
    for (Subscription subscriber : topic.getConsumers()) {
      if (subscriber.matches(copy, evaluation)) {
        return false;
      }
    }
    return true;
  }

  /** A commit leaves out the copies for a target that is gone, so this one must fail instead. */
  private void guard(Message copy, Destination target) throws IOException {
    if (copy.isPersistent()
        && target.getMessageStore() instanceof DestinationStore store
        && guarded.add(store)) {
      MessageStore messages = store.gate().unguarded();
      Consumer<StoreTransaction> check =
          any -> {
            if (store.isRemoved() || !store.hasReaders(messages)) {
              throw new StoreException(
                  StoreException.Code.UNKNOWN_DESTINATION,
                  store.storeDestination()
                      + " or its last subscription was removed. Run the command again.");
            }
          };
      transactions.perform(id, CommitDurability.SYNC, collected -> collected.join(check));
    }
  }

  void commit(Editor.Client client) throws IOException {
    transactions.perform(id, CommitDurability.SYNC, collected -> collected.join(client::labelled));
    transaction.commit(true);
  }

  @Override
  public void close() {
    transaction.rollback();
  }
}
