package io.levee.activemq.admin;

import io.levee.activemq.access.Request;
import io.levee.activemq.failover.DeliveryAlias;
import io.levee.activemq.host.PrivateMembers;
import io.levee.activemq.limit.BrokerTransactions;
import io.levee.activemq.logtopic.WeakIdentitySet;
import io.levee.activemq.redelivery.Redeliveries;
import io.levee.leveldb.edit.Edit;
import io.levee.store.Position;
import jakarta.jms.JMSException;
import jakarta.jms.TransactionRolledBackException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.Connection;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ConsumerBrokerExchange;
import org.apache.activemq.broker.TransportConnection;
import org.apache.activemq.broker.region.AbstractRegion;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.PrefetchSubscription;
import org.apache.activemq.broker.region.RegionBroker;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ConnectionInfo;
import org.apache.activemq.command.ConsumerId;
import org.apache.activemq.command.ConsumerInfo;
import org.apache.activemq.command.LocalTransactionId;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.MessageDispatch;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.command.RemoveInfo;
import org.apache.activemq.util.LRUCache;
import org.apache.activemq.util.SubscriptionKey;

/**
 * Takes messages back from consumers by closing their connections. No protocol can recall one
 * message, and only a closed connection can neither acknowledge it nor commit.
 *
 * <p>The connection's other messages have not failed. They are marked as redelivered, but their
 * counts stay, or a few edits would make dead letters of them.
 */
public final class Disconnects {

  /** The broker filter that applies these rules. */
  public interface Owner {
    Disconnects disconnects();
  }

  private static final int WAIT_SECONDS = 10;
  private static final int MAX_NAME_CHARS = 120;

  private final Broker broker;
  private final Set<Connection> closing = ConcurrentHashMap.newKeySet();

  /**
   * By connection id. A {@code failover:} client can take a message that it had only prefetched for
   * a duplicate, and would dead-letter it. So it gets those under other ids.
   */
  private final Map<String, DeliveryAlias> aliases = new ConcurrentHashMap<>();

  /**
   * The prefetch sizes of their consumers, from a disconnect until they acknowledge a new message.
   */
  private final Map<ConsumerId, Integer> mayHaveCopy = new ConcurrentHashMap<>();

  private final Map<SubscriptionKey, Integer> keptOut = new ConcurrentHashMap<>();
  private final WeakIdentitySet<Message> returned = new WeakIdentitySet<>();

  /** The stored ones among those, which a queue may read again as other objects. */
  private final Set<Position> returnedFromStore =
      Collections.synchronizedSet(
          Collections.newSetFromMap(new LRUCache<>(0, 100_000, 0.75f, false)));

  private volatile boolean anyFromStore;

  public Disconnects(Broker broker) {
    this.broker = broker;
  }

  static Disconnects of(Broker broker) {
    return ((Owner) broker.getAdaptor(Owner.class)).disconnects();
  }

  /** Why a message of {@code consumer} stays, and the way out. */
  static String refusal(Subscription consumer) {
    return "dispatched to "
        + name(consumer)
        + (canDisconnect(consumer)
            ? "; 'levee move' and 'levee delete' take it with --dispatched, which disconnects that"
                + " client"
            : "; it may have passed the message on, so stop it and run the edit again");
  }

  /** A network bridge acknowledges only after the other broker has stored the message. */
  private static boolean canDisconnect(Subscription consumer) {
    return consumer.getContext().getConnection() != null
        && !consumer.getConsumerInfo().isNetworkSubscription();
  }

  static String name(Subscription consumer) {
    ConnectionContext context = consumer.getContext();
    Connection connection = context.getConnection();
    return "%s %s of client %s at %s"
        .formatted(
            consumer.getConsumerInfo().isNetworkSubscription() ? "network bridge" : "consumer",
            shorten(consumer.getConsumerInfo().getConsumerId()),
            shorten(context.getClientId()),
            shorten(connection == null ? "the broker" : connection.getRemoteAddress()));
  }

  private static String shorten(Object name) {
    String text = String.valueOf(name);
    return text.length() > MAX_NAME_CHARS ? text.substring(0, MAX_NAME_CHARS) + "..." : text;
  }

  /** Records in {@code edit} whom {@link #disconnect} would disconnect. */
  static void list(Collection<? extends Subscription> consumers, Edit edit) {
    consumers.stream()
        .filter(Disconnects::canDisconnect)
        .forEach(consumer -> edit.disconnect(name(consumer)));
  }

  /**
   * Returns when the broker has rolled back the open transactions of {@code consumers}, and has
   * their messages back. The caller keeps those from being dispatched again.
   */
  void disconnect(Collection<? extends Subscription> consumers, Edit edit) throws Exception {
    List<Future<?>> stops = new ArrayList<>();
    list(consumers, edit);
    consumers.stream()
        .filter(Disconnects::canDisconnect)
        .map(consumer -> consumer.getContext().getConnection())
        .distinct()
        .forEach(
            connection -> stops.add(stop(connection, "an operator is taking a message from it")));
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(WAIT_SECONDS);
    try {
      for (Future<?> stop : stops) {
        stop.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
      }
    } catch (TimeoutException | ExecutionException e) {
      throw new IllegalStateException(
          "A consumer's connection has not closed within %d s. Run the command again."
              .formatted(WAIT_SECONDS),
          e);
    }
  }

  /** The client gets no further reply. The rest runs on another thread, for an unlimited time. */
  private Future<?> stop(Connection connection, String cause) {
    closing.add(connection);
    connection.serviceException(new IOException(cause));
    FutureTask<Void> stopped =
        new FutureTask<>(() -> {
          try {
            connection.stop();
            return null;
          } finally {
            closing.remove(connection);
          }
        });
    broker.getBrokerService().getTaskRunnerFactory().execute(stopped);
    return stopped;
  }

  /** Runs {@code edit} while no client can resume {@code subscriptions}, which have no pause. */
  void keepingOut(Set<SubscriptionKey> subscriptions, Request edit) throws Exception {
    List<SubscriptionKey> keys = List.copyOf(subscriptions);
    keys.forEach(key -> keptOut.merge(key, 1, Integer::sum));
    try {
      edit.run();
    } finally {
      keys.forEach(key -> keptOut.compute(key, (any, edits) -> edits == 1 ? null : edits - 1));
    }
  }

  public void awaitEdits(ConnectionContext context, ConsumerInfo info) throws Exception {
    while (info.isDurable()
        && keptOut.containsKey(
            new SubscriptionKey(context.getClientId(), info.getSubscriptionName()))
        && !context.getStopping().get()) { // the edit may be waiting for this very connection
      Thread.sleep(10);
    }
  }

  public void removingConsumer(ConnectionContext context, ConsumerInfo info) throws Exception {
    mayHaveCopy.remove(info.getConsumerId());
    if (context.getConnection() != null
        && closing.contains(context.getConnection())
        && !info.isBrowser()
        && info.getLastDeliveredSequenceId() == RemoveInfo.LAST_DELIVERED_UNKNOWN
        && find(info.getDestination(), info.getConsumerId()) instanceof PrefetchSubscription own) {
      PrivateMembers.dispatched(own).forEach(this::noteReturned);
      info.setLastDeliveredSequenceId(RemoveInfo.LAST_DELIVERED_UNSET);
      if (context.isFaultTolerant()
          && context.getConnection() instanceof TransportConnection client
          && client.getProtocolVersion() >= DeliveryAlias.FIRST_VERSION) {
        aliases.put(info.getConsumerId().getConnectionId(), new DeliveryAlias());
        mayHaveCopy.put(info.getConsumerId(), own.getPrefetchSize());
      }
    }
  }

  public void removingConnection(ConnectionContext context, ConnectionInfo info, Throwable error) {
    if (error == null && !context.getStopping().get()) { // the client has closed it
      aliases.remove(info.getConnectionId().getValue());
    }
  }

  /** Resolves the aliases in {@code ack}. Returns false if the broker must not see it. */
  public boolean admit(ConsumerBrokerExchange consumer, MessageAck ack) throws Exception {
    DeliveryAlias alias = alias(ack.getConsumerId());
    if (alias != null) {
      Optional.ofNullable(ack.getFirstMessageId())
          .flatMap(alias::resolve)
          .ifPresent(ack::setFirstMessageId);
      Optional<MessageId> last =
          Optional.ofNullable(ack.getLastMessageId()).flatMap(alias::resolve);
      if (last.isPresent()) {
        ack.setLastMessageId(last.get());
      } else if (isOldCopy(ack)) {
        ConnectionContext context = consumer.getConnectionContext();
        String cause = "it retries an old copy of a message";
        BrokerTransactions.get(broker, context, ack.getTransactionId())
            .setRollbackOnly(new TransactionRolledBackException(cause));
        var _ = stop(context.getConnection(), cause);
        return false;
      }
    }
    return true;
  }

  private DeliveryAlias alias(ConsumerId consumer) {
    return aliases.isEmpty() || consumer == null ? null : aliases.get(consumer.getConnectionId());
  }

  /**
   * A client that reconnects during its redelivery delay keeps its copy, and may retry it for ever.
   * It drops the copy if the connection fails while it waits for the end of the transaction.
   */
  private boolean isOldCopy(MessageAck ack) throws JMSException {
    Integer prefetch = mayHaveCopy.get(ack.getConsumerId());
    if (prefetch == null
        || !(ack.getTransactionId() instanceof LocalTransactionId)
        || !(ack.isStandardAck() || ack.isIndividualAck())
        || !(find(ack.getDestination(), ack.getConsumerId()) instanceof PrefetchSubscription own)
        // The client is still recovering. After a second failure it would never prefetch again.
        || (own.getPrefetchSize() == 0 && prefetch > 0)) {
      return false;
    }
    mayHaveCopy.remove(ack.getConsumerId());
    return PrivateMembers.dispatched(own).stream()
        .filter(each -> each.getMessageId().equals(ack.getLastMessageId()))
        .allMatch(each -> isReturned(each.getMessage()));
  }

  private Subscription find(ActiveMQDestination source, ConsumerId consumer) throws JMSException {
    RegionBroker regions = (RegionBroker) broker.getAdaptor(RegionBroker.class);
    return ((AbstractRegion) regions.getRegion(source)).getSubscriptions().get(consumer);
  }

  /** Whether a disconnect has taken the message of {@code dispatch} back. */
  public boolean hasReturned(MessageDispatch dispatch) {
    return isReturned(dispatch.getMessage());
  }

  private void noteReturned(MessageReference message) {
    Optional<Message> loaded = Optional.ofNullable(message.getMessageHardRef());
    loaded.ifPresent(returned::add);
    if (loaded.map(Message::getMessageId).orElse(message.getMessageId()).getEntryLocator()
        instanceof Position at) {
      returnedFromStore.add(at);
      anyFromStore = true;
    }
  }

  private boolean isReturned(Message message) {
    return returned.contains(message)
        || (anyFromStore
            && message != null
            && returnedFromStore.contains(message.getMessageId().getEntryLocator()));
  }

  /** Shows such a message as a redelivery. */
  public void mark(MessageDispatch dispatch) {
    Redeliveries.markRedelivered(dispatch);
    DeliveryAlias alias = alias(dispatch.getConsumerId());
    if (alias != null) {
      dispatch.setMessage(alias.apply(dispatch.getMessage()));
    }
  }
}
