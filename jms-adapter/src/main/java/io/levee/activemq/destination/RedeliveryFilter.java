package io.levee.activemq.destination;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.access.PlainLogger;
import io.levee.activemq.destination.DeliveryMark.Dispatch;
import io.levee.activemq.limit.Protocols;
import io.levee.activemq.schema.JmsSubscriptions;
import io.levee.activemq.schema.RawProperties;
import io.levee.store.Bytes;
import io.levee.store.Position;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.BrokerFilter;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ConsumerBrokerExchange;
import org.apache.activemq.broker.region.BaseDestination;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.broker.util.RedeliveryPlugin;
import org.apache.activemq.command.ConsumerId;
import org.apache.activemq.command.ConsumerInfo;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.MessageDispatch;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.command.RemoveInfo;
import org.slf4j.Logger;

/**
 * Sets {@code JMSRedelivered} on a message that may have been delivered before the broker's start,
 * and has each dispatch recorded in a {@link DeliveryMark} before it leaves. Only the dispatched
 * copy changes, so restarts do not add up, and a moved message starts unmarked.
 */
public final class RedeliveryFilter extends BrokerFilter {

  private static final Logger LOG = PlainLogger.of(AdapterLog.NAME);

  private final Map<ConsumerId, Receiver> receivers = new ConcurrentHashMap<>();

  public RedeliveryFilter(Broker next) {
    super(next);
  }

  /**
   * Marks a first delivery as a redelivery. A transacted client dead-letters a message that arrives
   * with a count above its limit, which may be 0, unless it has the redelivery plug-in's property.
   */
  public static void markRedelivered(MessageDispatch dispatch) {
    if (dispatch.getRedeliveryCounter() > 0) {
      return;
    }
    Message copy = dispatch.getMessage().copy();
    copy.setRedeliveryCounter(1); // STOMP and network bridges read this one
    try {
      if (copy.getProperty(RedeliveryPlugin.REDELIVERY_DELAY) == null) {
        RawProperties.set(copy, RedeliveryPlugin.REDELIVERY_DELAY, 0L);
      }
    } catch (IOException e) { // the client then skips its check too
      LOG.debug("Cannot read the properties of {}", copy.getMessageId(), e);
    }
    dispatch.setMessage(copy);
    dispatch.setRedeliveryCounter(1);
  }

  @Override
  public Subscription addConsumer(ConnectionContext context, ConsumerInfo info) throws Exception {
    if (info.isBrowser()) {
      return next.addConsumer(context, info);
    }
    Receiver receiver = new Receiver(context, info);
    Receiver replaced = receivers.put(info.getConsumerId(), receiver); // the broker dispatches now
    try {
      Subscription subscription = next.addConsumer(context, info);
      if (replaced != null) {
        replaced.close(RemoveInfo.LAST_DELIVERED_UNKNOWN);
      }
      return subscription;
    } catch (Exception e) {
      receivers.compute(info.getConsumerId(), (id, failed) -> replaced);
      receiver.close(RemoveInfo.LAST_DELIVERED_UNKNOWN);
      throw e;
    }
  }

  @Override
  public void removeConsumer(ConnectionContext context, ConsumerInfo info) throws Exception {
    Receiver receiver = receivers.get(info.getConsumerId());
    // A reconnected client may have added the consumer again before its old connection ends.
    if (receiver != null
        && receiver.context.equals(context)
        && receivers.remove(info.getConsumerId(), receiver)) {
      // Before the broker dispatches them again. The AMQP connector reports the last message that
      // was settled, and the application may have had any later one.
      receiver.close(
          Protocols.isAmqp(context)
              ? RemoveInfo.LAST_DELIVERED_UNKNOWN
              : info.getLastDeliveredSequenceId());
    }
    next.removeConsumer(context, info);
  }

  @Override
  public void acknowledge(ConsumerBrokerExchange exchange, MessageAck ack) throws Exception {
    Receiver receiver = ack.getConsumerId() == null ? null : receivers.get(ack.getConsumerId());
    if (receiver != null && ack.getLastMessageId() != null) {
      receiver.confirmThrough(ack.getLastMessageId());
    }
    next.acknowledge(exchange, ack);
  }

  @Override
  public void preProcessDispatch(MessageDispatch dispatch) {
    next.preProcessDispatch(dispatch);
    Message message = dispatch.getMessage();
    DestinationStore store = message == null ? null : DestinationStore.of(message);
    if (store != null && message.getRegionDestination() instanceof BaseDestination region) {
      Receiver receiver = receivers.get(dispatch.getConsumerId());
      try {
        if (receiver != null && receiver.record(store, message, region.isPersistJMSRedelivered())) {
          markRedelivered(dispatch);
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e); // the broker closes the connection instead
      }
    }
  }

  /** One consumer, with the dispatches of which it has not acknowledged any later one. */
  private static final class Receiver {
    private final ConnectionContext context;
    private final ConsumerInfo info;
    private final Optional<Bytes> subscription;
    private final Map<DestinationStore, DeliveryMark.Consumer> marks = new HashMap<>(2);
    private final Deque<Dispatch> unconfirmed = new ArrayDeque<>(2);
    private long lastConfirmed = RemoveInfo.LAST_DELIVERED_UNSET;
    private boolean closed;

    Receiver(ConnectionContext context, ConsumerInfo info) {
      this.context = context;
      this.info = info;
      this.subscription =
          Optional.ofNullable(info.getSubscriptionName())
              .map(name -> JmsSubscriptions.name(context.getClientId(), name));
    }

    /**
     * Returns whether the message may have been delivered before the broker's start.
     *
     * @param rewritten whether the broker has just stored the message with its flag
     */
    boolean record(DestinationStore store, Message message, boolean rewritten) throws IOException {
      boolean isTopic = store.getDestination().isTopic();
      if (isTopic && subscription.isEmpty()) {
        return false;
      }
      MessageId id = message.getMessageId();
      Optional<PendingSend> send = store.pendingSend(id).filter(it -> !it.position().isDone());
      Optional<Position> position = send.isPresent() ? Optional.empty() : store.locate(id);
      synchronized (this) {
        if (closed || (send.isEmpty() && position.isEmpty())) {
          return false;
        }
        DeliveryMark.Consumer consumer = consumerOf(store, isTopic);
        DeliveryMark mark = consumer.mark();
        if (rewritten && position.isPresent()) {
          return mark.isRedelivery(position.get(), id);
        }
        Dispatch dispatch =
            send.isPresent()
                ? mark.cover(consumer, message, send.get())
                : mark.cover(consumer, message, position.get());
        unconfirmed.add(dispatch);
        return dispatch.isRedelivery;
      }
    }

    private DeliveryMark.Consumer consumerOf(DestinationStore store, boolean isTopic) {
      DeliveryMark.Consumer consumer = marks.get(store);
      if (consumer == null) {
        marks.keySet().removeIf(DestinationStore::isRemoved); // a wildcard outlives destinations
        // What a subscription's selector skips uses up the block, and is not pending.
        boolean skips = isTopic && info.getSelector() != null;
        consumer =
            store
                .session()
                .marks()
                .of(store, isTopic ? subscription : Optional.empty())
                .attach(skips ? DeliveryMark.MAX_BLOCK : info.getPrefetchSize());
        marks.put(store, consumer);
      }
      return consumer;
    }

    /** Any kind of acknowledgement shows that the client has got this far in its prefetch. */
    synchronized void confirmThrough(MessageId id) {
      int count = 0;
      for (Dispatch dispatch : unconfirmed) {
        count++;
        if (dispatch.id.equals(id)) {
          confirm(count);
          return;
        }
      }
    }

    private void confirm(int count) {
      for (int i = 0; i < count; i++) {
        lastConfirmed = unconfirmed.remove().number;
      }
    }

    /** Unmarks the messages that the client has only prefetched, if it says which those are. */
    synchronized void close(long lastDelivered) {
      closed = true;
      unconfirmed.forEach(Dispatch::awaitPosition);
      confirm(countDelivered(lastDelivered));
      Map<DeliveryMark.Consumer, List<Dispatch>> prefetched =
          unconfirmed.stream().collect(Collectors.groupingBy(dispatch -> dispatch.consumer));
      for (DeliveryMark.Consumer consumer : marks.values()) {
        consumer.mark().detach(consumer, prefetched.getOrDefault(consumer, List.of()));
      }
    }

    /**
     * A session or connection that closes reports the highest number of all its consumers. Then any
     * message up to that number may have been delivered.
     */
    private int countDelivered(long lastDelivered) {
      if (lastDelivered == RemoveInfo.LAST_DELIVERED_UNKNOWN) {
        return unconfirmed.size();
      }
      int count = 0;
      int throughLower = 0;
      for (Dispatch dispatch : unconfirmed) {
        count++;
        if (dispatch.number == lastDelivered) {
          return count;
        } else if (dispatch.number < lastDelivered) {
          throughLower = count;
        }
      }
      return lastDelivered == lastConfirmed ? 0 : throughLower;
    }
  }
}
