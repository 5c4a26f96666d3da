package io.levee.activemq.redelivery;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.access.PlainLogger;
import io.levee.activemq.schema.RawProperties;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.IntSupplier;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.PrefetchSubscription;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.broker.util.RedeliveryPlugin;
import org.apache.activemq.command.ConsumerId;
import org.apache.activemq.command.ConsumerInfo;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.MessageDispatch;
import org.apache.activemq.command.MessagePull;
import org.slf4j.Logger;

/**
 * The rule that records each dispatch of a stored message before it leaves, and gives it its
 * delivery count. Only the dispatched copy changes, so a moved message starts again at 0.
 */
public final class Redeliveries {

  private static final Logger LOG = PlainLogger.of(AdapterLog.NAME);

  private final Broker next;
  private final IntSupplier maxCrashes;
  private final Map<ConsumerId, Receiver> receivers = new ConcurrentHashMap<>();
  private final Semaphore exclusiveTrial = new Semaphore(1, true);

  public Redeliveries(Broker next, IntSupplier maxCrashes) {
    this.next = next;
    this.maxCrashes = maxCrashes;
  }

  /** Marks a first delivery as a redelivery, which no client takes for a failure. */
  public static void markRedelivered(MessageDispatch dispatch) {
    if (dispatch.getMessage() != null && dispatch.getRedeliveryCounter() == 0) {
      setCount(dispatch, 1, true);
    }
  }

  /**
   * A transacted client dead-letters a message that arrives with a count above its limit, which may
   * be 0, unless it has the redelivery plug-in's property. So a doubtful count comes with that.
   */
  static void setCount(MessageDispatch dispatch, int count, boolean doubtful) {
    Message copy = dispatch.getMessage().copy();
    copy.setRedeliveryCounter(count); // STOMP and network bridges read this one
    try {
      if (doubtful && copy.getProperty(RedeliveryPlugin.REDELIVERY_DELAY) == null) {
        RawProperties.set(copy, RedeliveryPlugin.REDELIVERY_DELAY, 0L);
      }
    } catch (IOException e) { // the client then skips its check too
      LOG.debug("Cannot read the properties of {}", copy.getMessageId(), e);
    }
    dispatch.setMessage(copy);
    dispatch.setRedeliveryCounter(count);
  }

  public Subscription addConsumer(ConnectionContext context, ConsumerInfo info) throws Exception {
    if (info.isBrowser() || !(info.getDestination().isQueue() || info.isDurable())) {
      return next.addConsumer(context, info);
    }
    Receiver receiver = new Receiver(context, info, exclusiveTrial, maxCrashes.getAsInt());
    Receiver replaced = receivers.put(info.getConsumerId(), receiver); // the broker dispatches now
    Subscription added;
    try {
      added = next.addConsumer(context, info);
    } catch (Exception | Error e) {
      receivers.compute(info.getConsumerId(), (_, _) -> replaced);
      receiver.abandon();
      throw e;
    }
    if (added instanceof PrefetchSubscription subscription) {
      receiver.subscribed(subscription);
    }
    if (replaced != null) {
      replaced.abandon();
    }
    return added;
  }

  /** Call before the broker takes the consumer's messages back. */
  public void removingConsumer(ConnectionContext context, ConsumerInfo info) {
    Receiver receiver = receivers.get(info.getConsumerId());
    // A reconnected client may have added the consumer again before its old connection ends.
    if (receiver != null
        && receiver.context().equals(context)
        && receivers.remove(info.getConsumerId(), receiver)) {
      try {
        boolean stopping = next.getBrokerService().isStopping();
        info.setLastDeliveredSequenceId(receiver.end(info.getLastDeliveredSequenceId(), stopping));
      } catch (
          IOException e) { // the store reports its failure itself, and the messages stay marked
        LOG.debug("Cannot count the deliveries to {}", info.getConsumerId(), e);
      }
    }
  }

  public void pulling(MessagePull pull) {
    Optional.ofNullable(receivers.get(pull.getConsumerId())).ifPresent(it -> it.lastPull = pull);
  }

  /** Call after the broker has applied {@code ack}. */
  public void acknowledged(MessageAck ack) throws IOException {
    Receiver receiver = ack.getConsumerId() == null ? null : receivers.get(ack.getConsumerId());
    if (receiver != null) {
      receiver.acknowledged(ack);
    }
  }

  /** May empty {@code dispatch}, whose message then comes again later. */
  public void dispatching(MessageDispatch dispatch) {
    Receiver receiver =
        dispatch.getMessage() == null ? null : receivers.get(dispatch.getConsumerId());
    try {
      if (receiver != null) {
        receiver.dispatching(dispatch);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e); // the broker closes the connection instead
    }
  }
}
