package io.levee.activemq.destination;

import io.levee.activemq.access.DamagedMessageException;
import io.levee.activemq.destination.LiveStatistics.SubscriptionStatistics;
import io.levee.activemq.host.CursorMembers;
import io.levee.activemq.host.PrivateMembers;
import io.levee.activemq.host.SelectorGuard;
import io.levee.activemq.limit.MemoryCeiling;
import io.levee.activemq.limit.Pager;
import io.levee.activemq.limit.TopicMemory;
import io.levee.activemq.scheduler.FiredJob;
import io.levee.activemq.schema.JmsSubscriptions;
import io.levee.activemq.schema.NoLocalNote;
import io.levee.activemq.transaction.BrokerTransaction;
import io.levee.store.Bytes;
import io.levee.store.DestinationInfo;
import io.levee.store.MessageStore;
import io.levee.store.Position;
import io.levee.store.Subscriptions.Start;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.DurableTopicSubscription;
import org.apache.activemq.broker.region.Topic;
import org.apache.activemq.broker.region.cursors.AbstractStoreCursor;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.command.SubscriptionInfo;
import org.apache.activemq.filter.MessageEvaluationContext;
import org.apache.activemq.filter.NonCachedMessageEvaluationContext;
import org.apache.activemq.selector.SelectorParser;
import org.apache.activemq.store.ListenableFuture;
import org.apache.activemq.store.MessageRecoveryListener;
import org.apache.activemq.store.MessageStoreSubscriptionStatistics;
import org.apache.activemq.store.TopicMessageStore;
import org.apache.activemq.util.SubscriptionKey;

/**
 * The messages of one of the broker's topics, kept as long as one of its durable subscriptions
 * waits for them, and how far each subscription has read them.
 */
public final class TopicStoreAdapter extends DestinationStore implements TopicMessageStore {

  private static final int LANE = 0;

  private final JmsSubscriptions subscriptions = new JmsSubscriptions();
  private final Map<Bytes, SubscriptionCursor> cursors = new ConcurrentHashMap<>();
  private volatile Optional<Boolean> subscribed = Optional.empty(); // by anybody; empty: not known
  private final SubscriptionStatistics statistics = new SubscriptionStatistics(this::listIfAny);
  private final UndispatchedMessages undispatched = new UndispatchedMessages();
  private final CursorAudits audits = new CursorAudits();
  private final TopicMemory memory = new TopicMemory(session().memory());
  private final SharedMessages shared = new SharedMessages();
  private final DispatchOrder order = new DispatchOrder(gate());
  private final Supplier<Optional<DestinationStore>> current;
  private final long sequenceAtStart;

  /** {@code current} finds the store that has the topic's name now. */
  public TopicStoreAdapter(
      ActiveMQTopic topic,
      DestinationInfo declared,
      StoreSession session,
      Supplier<Optional<DestinationStore>> current) {
    super(topic, declared, session);
    this.current = current;
    sequenceAtStart = declared.lastSequence();
  }

  @Override
  public void stop() throws Exception {
    memory.stop();
    super.stop();
  }

  @Override
  public int laneOf(Message message) {
    return LANE;
  }

  /**
   * The broker also stores for subscriptions that have yet to come to this topic. They start behind
   * what is there, and until then nobody would remove it.
   */
  @Override
  public boolean isNeeded() throws IOException {
    Optional<Boolean> known = subscribed;
    return known.isPresent() ? known.get() : lookForSubscriptions();
  }

  /** The last subscription can go between a send and its commit. */
  @Override
  public boolean hasReaders(MessageStore store) {
    return subscribed.orElseGet(() -> !store.subscriptions().list(storeDestination()).isEmpty());
  }

  private synchronized boolean lookForSubscriptions() throws IOException {
    boolean any = !gate().call(store -> store.subscriptions().list(storeDestination())).isEmpty();
    subscribed = Optional.of(any);
    return any;
  }

  @Override
  public ListenableFuture<Object> asyncAddTopicMessage(
      ConnectionContext context, Message message, boolean canOptimize) throws IOException {
    // A mirrored queue sends to its first mirror for ever, even if that is removed and recreated.
    Optional<DestinationStore> successor = isRemoved() ? current.get() : Optional.empty();
    if (successor.isPresent()) {
      successor.get().addMessage(context, message);
      return FUTURE;
    }
    SubscriptionRetries.prepare(message);
    if (!DispatchBarrier.prepare(context, message)) {
      return addForDispatch(context, message, tx -> {});
    }
    audits.beforeSend(context, message);
    memory.beforeSend(message);
    ListenableFuture<Object> dispatched = undispatched.add(context, message);
    Optional<PendingSend> pending =
        sends().send(context, message, SendPath.Dispatch.AFTER_WAIT, tx -> {});
    return DispatchBarrier.hold(order.add(context, message, pending), dispatched);
  }

  /**
   * Stores a message that the topic dispatches next, and runs {@code also} in the same store
   * transaction. Returns a completed future, which the topic must get after the dispatch.
   */
  public ListenableFuture<Object> addForDispatch(
      ConnectionContext context, Message message, Consumer<BrokerTransaction> also)
      throws IOException {
    audits.beforeSend(context, message);
    memory.beforeSend(message);
    ListenableFuture<Object> send = undispatched.add(context, message);
    sends().send(context, message, SendPath.Dispatch.AFTER_STORE, also);
    return send;
  }

  @Override
  protected Pager pager(MessageRecoveryListener listener) {
    return listener instanceof AbstractStoreCursor cursor
            && cursor.getSubscription() instanceof DurableTopicSubscription subscription
        ? new Pager.OfSubscription(subscription, memoryUsage())
        : null;
  }

  @Override
  protected boolean isInMemory(Position position) {
    return shared.isHeld(position);
  }

  @Override
  protected Message share(Message read, MessageRecoveryListener listener) {
    memory.admit(read, listener, memoryUsage()); // before another thread can count it
    return listener instanceof AbstractStoreCursor ? shared.share(read) : read;
  }

  @Override
  protected boolean offer(Message message, MessageRecoveryListener listener) throws Exception {
    if (listener instanceof AbstractStoreCursor cursor
        && cursor.getSubscription() instanceof DurableTopicSubscription subscription
        && SubscriptionRetries.isForAnother(message, subscription)) {
      drop(message, subscription, cursor);
      return false;
    }
    boolean taken = super.offer(message, listener);
    if (taken) {
      undispatched.pagedIn(message.getMessageId(), listener);
    } else if (listener instanceof AbstractStoreCursor cursor) {
      dropIfUnselected(message, cursor);
    }
    return taken;
  }

  /**
   * The broker acknowledges a message that a selector leaves out after the send's commit, so a
   * crash can lose that acknowledgement. The message would then stay pending for ever.
   */
  private void dropIfUnselected(Message message, AbstractStoreCursor cursor) throws Exception {
    if (cursor.getSubscription() instanceof DurableTopicSubscription subscription
        && isCounted(message)
        && !selects(subscription, message)) {
      drop(message, subscription, cursor);
    }
  }

  private void drop(
      Message message, DurableTopicSubscription subscription, AbstractStoreCursor cursor)
      throws IOException {
    SubscriptionKey key = subscription.getSubscriptionKey();
    MessageAck ack = new MessageAck(message, MessageAck.UNMATCHED_ACK_TYPE, 1);
    acknowledge(null, key.getClientId(), key.getSubscriptionName(), message.getMessageId(), ack);
    if (isCounted(message)) {
      CursorMembers.shrink(cursor, 1);
    }
  }

  /** Of the messages that are not for it, a cursor has counted only those of an earlier run. */
  private boolean isCounted(Message message) {
    return message.getMessageId().getEntryLocator() instanceof Position position
        && position.sequence() <= sequenceAtStart;
  }

  static boolean selects(DurableTopicSubscription subscription, Message message) {
    String selector = subscription.getSelector();
    MessageEvaluationContext context = new NonCachedMessageEvaluationContext();
    context.setMessageReference(message);
    try {
      return selector == null || SelectorParser.parse(selector).matches(context);
    } catch (JMSException | RuntimeException | StackOverflowError failed) {
      return false; // the subscription has just logged this, and takes it for no match
    }
  }

  /** Keeps an equal subscription, and replaces one with other settings. */
  @Override
  public synchronized void addSubscription(SubscriptionInfo subscription, boolean retroactive)
      throws IOException {
    Bytes name = JmsSubscriptions.name(subscription);
    Bytes data = subscriptions.toStored(subscription);
    Optional<io.levee.store.SubscriptionInfo> before = find(name);
    if (before.isPresent()
        && subscriptions.isSame(subscriptions.toStored(toJms(before.get())), data)) {
      return;
    }
    Start start = retroactive ? Start.AT_FIRST : Start.AFTER_LAST;
    writeUnlessRemoved(() ->
        gate()
            .call(
                store -> store.subscriptions().resubscribe(storeDestination(), name, data, start)));
    subscribed = Optional.of(true);
    cursors.remove(name);
    session().deliveries().remove(id(), name);
  }

  @Override
  public synchronized void deleteSubscription(String clientId, String subscriptionName)
      throws IOException {
    Bytes name = JmsSubscriptions.name(clientId, subscriptionName);
    writeUnlessRemoved(
        () -> gate().call(store -> store.subscriptions().unsubscribe(storeDestination(), name)));
    subscribed = Optional.empty();
    memory.unregister(new SubscriptionKey(clientId, subscriptionName));
    cursors.remove(name);
    session().deliveries().remove(id(), name);
    // The broker deletes a subscription from all of its topics, or from none.
    gate().run(store -> NoLocalNote.delete(store, name));
  }

  @Override
  public SubscriptionInfo lookupSubscription(String clientId, String subscriptionName)
      throws IOException {
    Optional<io.levee.store.SubscriptionInfo> found =
        find(JmsSubscriptions.name(clientId, subscriptionName));
    return found.isEmpty() ? null : toJms(found.get());
  }

  @Override
  public SubscriptionInfo[] getAllSubscriptions() throws IOException {
    List<SubscriptionInfo> all = new ArrayList<>();
    for (io.levee.store.SubscriptionInfo stored : list()) {
      all.add(toJms(stored));
    }
    return all.toArray(SubscriptionInfo[]::new);
  }

  private SubscriptionInfo toJms(io.levee.store.SubscriptionInfo stored) throws IOException {
    SubscriptionInfo subscription = subscriptions.toJms(stored.data());
    return gate().call(store -> NoLocalNote.apply(store, subscription));
  }

  @Override
  public void acknowledge(
      ConnectionContext context,
      String clientId,
      String subscriptionName,
      MessageId id,
      MessageAck ack)
      throws IOException {
    if (DeadLetterSends.stays(getDestination(), id, ack)) {
      return;
    }
    Bytes name = JmsSubscriptions.name(clientId, subscriptionName);
    Optional<Position> position = locate(id);
    if (position.isEmpty()
        || !isSubscribed(name)
        || dropsOnlyACopy(ack, name, id, position.get().sequence())) {
      return;
    }
    SubscriptionKey key = new SubscriptionKey(clientId, subscriptionName);
    memory.acknowledged(key, id);
    acks().settle(key, name, position.get().sequence(), ack);
  }

  /**
   * Whether the broker discards a duplicate whose original is the stored message, for which the
   * subscription still waits. Either a page had the message before its dispatch, or the store has
   * refused a resend. A message that was sent twice and stored twice is ahead of the pages.
   */
  private boolean dropsOnlyACopy(MessageAck ack, Bytes name, MessageId id, long sequence) {
    if (ack == null || ack.getConsumerId() != null) {
      return false;
    }
    boolean refused = Long.valueOf(SEQUENCE_OF_DUPLICATE).equals(id.getFutureOrSequenceLong());
    if (ack.isUnmatchedAck()) {
      // A job that fires again matches no subscription. A resend matches as its original does.
      return refused && FiredJob.current().isPresent();
    }
    SubscriptionCursor cursor = cursors.get(name);
    return ack.isPoisonAck() && (refused || (cursor != null && cursor.hasPassed(sequence)));
  }

  @Override
  public int getMessageCount(String clientId, String subscriptionName) throws IOException {
    Bytes name = JmsSubscriptions.name(clientId, subscriptionName);
    long aside = setAsideFor(name);
    return find(name)
        .map(found -> asInt(found.pendingCount() - found.heldCount() - aside))
        .orElse(0);
  }

  @Override
  public long getMessageSize(String clientId, String subscriptionName) throws IOException {
    return find(JmsSubscriptions.name(clientId, subscriptionName))
        .map(found -> found.pendingBytes() - found.heldBytes())
        .orElse(0L);
  }

  @Override
  public void recoverSubscription(
      String clientId, String subscriptionName, MessageRecoveryListener listener) throws Exception {
    LaneScan pending = pending(JmsSubscriptions.name(clientId, subscriptionName), 0);
    while (pending.advance(Integer.MAX_VALUE)) {
      handOut(pending.current(), listener);
    }
  }

  /** Only what the listener takes counts: it leaves out what the selector does not match. */
  @Override
  public void recoverNextMessages(
      String clientId, String subscriptionName, int maxReturned, MessageRecoveryListener listener)
      throws Exception {
    Bytes name = JmsSubscriptions.name(clientId, subscriptionName);
    SubscriptionCursor cursor =
        cursors.computeIfAbsent(name, fresh -> new SubscriptionCursor(isPrioritizedMessages()));
    Set<MessageId> dispatched = new HashSet<>();
    if (listener instanceof AbstractStoreCursor broker
        && broker.getSubscription() instanceof DurableTopicSubscription subscription) {
      SelectorGuard.install(subscription);
      memory.register(subscription.getSubscriptionKey(), broker);
      if (memory.isAtMark(broker, memoryUsage()) && !memory.hasRoom(subscription, memoryUsage())) {
        return;
      }
      // Pages start at the first unacknowledged message, also after the cache has delivered it. The
      // cursor's audit remembers only a few producers. What leaves this list is acknowledged.
      PrivateMembers.dispatched(subscription).stream()
          .filter(each ->
              each.getRegionDestination() instanceof Topic topic
                  && getDestination().equals(topic.getActiveMQDestination()))
          .forEach(each -> dispatched.add(each.getMessageId()));
    }
    // After a reset on an empty store, the broker's page size stays 0. KahaDB returns one message.
    int wanted = Math.max(1, maxReturned);
    SubscriptionCursor.Delivery delivery =
        (stored, to) -> handOut(stored, to, each -> !dispatched.contains(each.getMessageId()));
    MemoryCeiling ceiling = session().memory().ceiling();
    BooleanSupplier hasSpace =
        () -> listener.hasSpace() && !memory.isAtMark(listener, memoryUsage());
    ceiling.page(
        () -> cursor.pageIn(after -> pending(name, after), wanted, listener, hasSpace, delivery));
  }

  /** The stored messages that the topic has yet to give to its subscriptions. */
  public List<Position> undispatched() {
    return undispatched.stored();
  }

  /** What a subscription waits for behind the message of the sequence {@code after}. */
  public LaneScan pending(Bytes subscription, long after) {
    return new LaneScan(
        request ->
            readByName(
                store -> store.subscriptions().browse(storeDestination(), subscription, request),
                NOTHING),
        LANE,
        after);
  }

  @Override
  public void resetBatching(String clientId, String subscriptionName) {
    SubscriptionCursor cursor = cursors.get(JmsSubscriptions.name(clientId, subscriptionName));
    if (cursor != null) {
      cursor.reset();
    }
  }

  /** A topic itself is not paged in; its subscriptions are. */
  @Override
  public void recoverNextMessages(int maxReturned, MessageRecoveryListener listener) {}

  @Override
  public void resetBatching() {}

  @Override
  public Map<SubscriptionKey, List<Message>> recoverExpired(
      Set<SubscriptionKey> keys, int maxBrowse, MessageRecoveryListener listener) throws Exception {
    ExpiredPending expired = new ExpiredPending(storeDestination(), this, keys);
    LaneScan scan = new LaneScan(this::page, LANE, 0);
    long free = session().memory().ceiling().freeBytes(memoryUsage());
    try {
      for (int browsed = 0; browsed < maxBrowse && listener.hasSpace(); browsed++) {
        if (expired.bytes() > free || !scan.advance(maxBrowse - browsed)) {
          break;
        }
        expired.consider(scan.current(), listener);
      }
    } catch (DamagedMessageException reported) {
      return expired.bySubscription(); // the scan goes on when that message is set aside
    }
    return expired.bySubscription();
  }

  private boolean isSubscribed(Bytes name) throws IOException {
    return gate().call(store -> store.subscriptions().find(storeDestination(), name)).isPresent();
  }

  private Optional<io.levee.store.SubscriptionInfo> find(Bytes name) throws IOException {
    return readByName(
        store -> store.subscriptions().find(storeDestination(), name), Optional.empty());
  }

  private List<io.levee.store.SubscriptionInfo> list() throws IOException {
    return readByName(store -> store.subscriptions().list(storeDestination()), List.of());
  }

  /** For those who only look, as with the figures of the topic itself. */
  private Optional<List<io.levee.store.SubscriptionInfo>> listIfAny() {
    try {
      return Optional.of(list());
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  @Override
  public MessageStoreSubscriptionStatistics getMessageStoreSubStatistics() {
    return statistics;
  }

  /** Of the broker's closed list of kinds, only this one makes it call {@link #recoverExpired}. */
  @Override
  public StoreType getType() {
    return StoreType.KAHADB;
  }
}
