package io.levee.conformance.differential;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.activemq.broker.BrokerPluginSupport;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ConsumerBrokerExchange;
import org.apache.activemq.broker.region.BaseDestination;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.command.ConsumerId;
import org.apache.activemq.command.ConsumerInfo;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.MessageDispatch;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.command.RemoveInfo;

/**
 * Corrects a fault of the reference broker, on which a delivered message looks new after a restart.
 * It lists each copy that was dispatched, unless its consumer closed with it only prefetched.
 */
final class RememberedDeliveryFilter extends BrokerPluginSupport {

  private record Sent(String copy, MessageId id, long number) {}

  private static final class Consumer {
    final List<Sent> sent = new ArrayList<>();
    String subscription; // null unless it is durable
    int acknowledged; // how many of the sent ones precede or are an acknowledged one
  }

  private final Path file;
  private final Set<String> earlier;
  private final List<Consumer> all = new ArrayList<>();
  private final Map<ConsumerId, Consumer> open = new HashMap<>();

  RememberedDeliveryFilter(Path file) throws IOException {
    this.file = file;
    earlier = new HashSet<>(Files.exists(file) ? Files.readAllLines(file) : List.of());
  }

  @Override
  public Subscription addConsumer(ConnectionContext context, ConsumerInfo info) throws Exception {
    if (!info.isBrowser()) {
      Consumer consumer = new Consumer();
      consumer.subscription =
          info.isDurable() ? context.getClientId() + ":" + info.getSubscriptionName() : null;
      synchronized (this) {
        all.add(consumer);
        open.put(info.getConsumerId(), consumer);
      }
    }
    return super.addConsumer(context, info);
  }

  @Override
  public void preProcessDispatch(MessageDispatch dispatch) {
    super.preProcessDispatch(dispatch);
    Message message = dispatch.getMessage();
    if (message != null
        && message.isPersistent()
        && note(dispatch, message)
        && dispatch.getRedeliveryCounter() == 0) {
      Message copy = message.copy();
      try {
        copy.setProperty("redeliveryDelay", 0L);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      dispatch.setMessage(copy);
      dispatch.setRedeliveryCounter(1);
    }
  }

  /** Returns whether an earlier run has listed the copy. A move gives a message a new number. */
  private synchronized boolean note(MessageDispatch dispatch, Message message) {
    Consumer consumer = open.get(dispatch.getConsumerId());
    if (consumer == null
        || (dispatch.getDestination().isTopic() && consumer.subscription == null)) {
      return false;
    }
    MessageId id = message.getMessageId();
    long number = id.getBrokerSequenceId();
    String copy = dispatch.getDestination() + " " + consumer.subscription + " " + id + " " + number;
    if (!((BaseDestination) message.getRegionDestination()).isPersistJMSRedelivered()) {
      consumer.sent.add(new Sent(copy, id, number));
    }
    return earlier.contains(copy);
  }

  @Override
  public void acknowledge(ConsumerBrokerExchange exchange, MessageAck ack) throws Exception {
    synchronized (this) {
      Consumer consumer = open.get(ack.getConsumerId());
      if (consumer != null) {
        int through = countThrough(consumer, sent -> sent.id().equals(ack.getLastMessageId()));
        consumer.acknowledged = Math.max(consumer.acknowledged, through);
      }
    }
    super.acknowledge(exchange, ack);
  }

  @Override
  public void removeConsumer(ConnectionContext context, ConsumerInfo info) throws Exception {
    long last = info.getLastDeliveredSequenceId();
    synchronized (this) {
      Consumer consumer = open.remove(info.getConsumerId());
      if (consumer != null && last != RemoveInfo.LAST_DELIVERED_UNKNOWN) {
        int through = countThrough(consumer, sent -> sent.number() == last);
        if (through == 0 || through < consumer.acknowledged) { // not the consumer's own last one
          through = countThrough(consumer, sent -> sent.number() < last);
        }
        int delivered = Math.max(through, consumer.acknowledged);
        consumer.sent.subList(delivered, consumer.sent.size()).clear();
      }
    }
    super.removeConsumer(context, info);
  }

  private static int countThrough(Consumer consumer, Predicate<Sent> last) {
    int count = consumer.sent.size();
    while (count > 0 && !last.test(consumer.sent.get(count - 1))) {
      count--;
    }
    return count;
  }

  @Override
  public void stop() throws Exception {
    super.stop();
    synchronized (this) {
      all.forEach(consumer -> consumer.sent.forEach(sent -> earlier.add(sent.copy())));
      Files.write(file, earlier);
    }
  }
}
