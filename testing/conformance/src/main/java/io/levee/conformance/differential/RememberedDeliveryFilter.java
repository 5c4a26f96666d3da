package io.levee.conformance.differential;

import io.levee.activemq.host.PrivateMembers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.apache.activemq.broker.BrokerPluginSupport;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ConsumerBrokerExchange;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.PrefetchSubscription;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.command.ConsumerId;
import org.apache.activemq.command.ConsumerInfo;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.MessageDispatch;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.command.RemoveInfo;

/**
 * Corrects two faults of the reference broker: it forgets delivery counts at a restart, and counts
 * each lost connection against a whole prefetch. This keeps the count of each persistent copy, by
 * the rules of the manual's section on redeliveries.
 */
final class RememberedDeliveryFilter extends BrokerPluginSupport {

  private record Sent(String copy, MessageId id, long number) {}

  private static final class Count {
    int now;
    int afterRestart;
    boolean doubtful;
  }

  private static final class Consumer {
    final List<Sent> sent = new ArrayList<>();
    String name; // null unless it is durable
    Subscription subscription;
    int acknowledged; // how many of the sent ones precede or are an acknowledged one
  }

  private final Path file;
  private final Map<String, Count> counts = new HashMap<>();
  private final Map<ConsumerId, Consumer> open = new ConcurrentHashMap<>();

  RememberedDeliveryFilter(Path file) throws IOException {
    this.file = file;
    for (String line : Files.exists(file) ? Files.readAllLines(file) : List.<String>of()) {
      String[] fields = line.split(" ", 3);
      Count count = count(fields[2]);
      count.now = Integer.parseInt(fields[0]);
      count.doubtful = Boolean.parseBoolean(fields[1]) || count.now == 1;
    }
  }

  private Count count(String copy) {
    return counts.computeIfAbsent(copy, _ -> new Count());
  }

  /** A move gives a message a new number. */
  private static String copy(Consumer consumer, MessageReference message) {
    MessageId id = message.getMessageId();
    var source = ((Destination) message.getRegionDestination()).getActiveMQDestination();
    return source + " " + consumer.name + " " + id + " " + id.getBrokerSequenceId();
  }

  private static boolean isStored(MessageReference message) {
    return message.isPersistent()
        && ((Destination) message.getRegionDestination()).getMessageStore() != null;
  }

  @Override
  public Subscription addConsumer(ConnectionContext context, ConsumerInfo info) throws Exception {
    Consumer consumer = new Consumer();
    consumer.name =
        info.isDurable() ? context.getClientId() + ":" + info.getSubscriptionName() : null;
    if (!info.isBrowser() && (info.isDurable() || info.getDestination().isQueue())) {
      open.put(info.getConsumerId(), consumer);
    }
    consumer.subscription = super.addConsumer(context, info);
    return consumer.subscription;
  }

  @Override
  public void preProcessDispatch(MessageDispatch dispatch) {
    super.preProcessDispatch(dispatch);
    Message message = dispatch.getMessage();
    Consumer consumer = open.get(dispatch.getConsumerId());
    if (message == null || consumer == null) {
      return;
    }
    synchronized (this) {
      MessageId id = message.getMessageId();
      consumer.sent.add(new Sent(copy(consumer, message), id, id.getBrokerSequenceId()));
      if (!isStored(message)) {
        return;
      }
      Count count = count(copy(consumer, message));
      count.now = Math.max(count.now, dispatch.getRedeliveryCounter());
      dispatch.setRedeliveryCounter(count.now);
      if (count.doubtful) {
        dispatch.setMessage(wholeCopy(message));
        try {
          dispatch.getMessage().setProperty("redeliveryDelay", 0L);
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      }
    }
  }

  /** A plain copy loses the property originalExpiration. */
  static Message wholeCopy(Message message) {
    try {
      Object expired = message.getProperty(Message.ORIGINAL_EXPIRATION);
      Message copy = message.copy();
      if (expired != null) {
        copy.setProperty(Message.ORIGINAL_EXPIRATION, expired);
      }
      return copy;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static List<MessageReference> unacknowledged(Consumer consumer) {
    return consumer.subscription instanceof PrefetchSubscription own
        ? PrivateMembers.dispatched(own)
        : List.of();
  }

  @Override
  public void acknowledge(ConsumerBrokerExchange exchange, MessageAck ack) throws Exception {
    super.acknowledge(exchange, ack);
    Consumer consumer = open.get(ack.getConsumerId());
    if (consumer == null) {
      return;
    }
    List<MessageReference> left = unacknowledged(consumer);
    synchronized (this) {
      int through = countThrough(consumer, sent -> sent.id().equals(ack.getLastMessageId()));
      consumer.acknowledged = Math.max(consumer.acknowledged, through);
      if (ack.isRedeliveredAck()) {
        List<MessageId> ids = left.stream().map(MessageReference::getMessageId).toList();
        int last = ids.indexOf(ack.getLastMessageId());
        for (int i = Math.max(0, ids.indexOf(ack.getFirstMessageId())); i <= last; i++) {
          Count count = count(copy(consumer, left.get(i)));
          count.afterRestart = Math.max(count.afterRestart, count.now) + 1;
        }
      }
    }
  }

  @Override
  public void removeConsumer(ConnectionContext context, ConsumerInfo info) throws Exception {
    Consumer consumer = open.remove(info.getConsumerId());
    if (consumer != null) {
      List<MessageReference> left = unacknowledged(consumer);
      if (info.getLastDeliveredSequenceId() != RemoveInfo.LAST_DELIVERED_UNKNOWN) {
        closed(consumer, left, info.getLastDeliveredSequenceId());
      } else if (left.stream().anyMatch(RememberedDeliveryFilter::isStored)) {
        interrupted(consumer, left, info);
      }
    }
    super.removeConsumer(context, info);
  }

  private synchronized void closed(Consumer consumer, List<MessageReference> left, long last) {
    int through = countThrough(consumer, sent -> sent.number() == last);
    if (through == 0 || through < consumer.acknowledged) { // not the consumer's own last one
      through = countThrough(consumer, sent -> sent.number() < last);
    }
    List<Sent> delivered = consumer.sent.subList(0, Math.max(through, consumer.acknowledged));
    List<Long> numbers = left.stream().map(it -> it.getMessageId().getBrokerSequenceId()).toList();
    for (int i = 0; i < left.size(); i++) {
      String copy = copy(consumer, left.get(i));
      if (delivered.stream().anyMatch(sent -> sent.copy().equals(copy))) {
        Count count = count(copy);
        count.afterRestart = Math.max(count.afterRestart, 1);
        if (consumer.name == null ? i <= numbers.indexOf(last) : numbers.get(i) <= last) {
          count.now++;
          count.doubtful = false;
        }
      }
    }
  }

  private synchronized void interrupted(
      Consumer consumer, List<MessageReference> left, ConsumerInfo info) {
    long lastNotStored = RemoveInfo.LAST_DELIVERED_UNSET;
    for (int i = 0; i < left.size(); i++) {
      Count count = count(copy(consumer, left.get(i)));
      count.now = i == 0 ? count.now + 1 : Math.max(count.now, 1);
      count.doubtful = left.size() > 1 || getBrokerService().isStopping();
      if (!isStored(left.get(i))) {
        lastNotStored = left.get(i).getMessageId().getBrokerSequenceId();
      }
    }
    info.setLastDeliveredSequenceId(lastNotStored); // the broker counts only up to this one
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
      List<String> lines = new ArrayList<>();
      counts.forEach((copy, count) ->
          lines.add(Math.max(count.now, count.afterRestart) + " " + count.doubtful + " " + copy));
      Files.write(file, lines);
    }
  }
}
