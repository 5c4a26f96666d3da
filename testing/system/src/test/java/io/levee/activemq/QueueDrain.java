package io.levee.activemq;

import static io.levee.Jms.textsOf;
import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.activemq.ActiveMQMessageConsumer;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.DestinationFilter;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ConsumerId;
import org.junit.platform.commons.support.ReflectionSupport;

/** Consumes all messages without taking silence for the end. Sessions must auto-acknowledge. */
public final class QueueDrain {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final long POLL_MILLIS = 10;
  private static final String MARKER = "end of the drain";

  private QueueDrain() {}

  /** Returns the texts of {@link #messages}. */
  public static List<String> texts(BrokerService broker, Session session, ActiveMQQueue name)
      throws Exception {
    return textsOf(messages(broker, session, name));
  }

  /**
   * Receives until the queue is idle. Sends no marker, which a full disk would refuse and which
   * could wake a queue that has stranded a message.
   */
  static List<Message> messages(BrokerService broker, Session session, ActiveMQQueue name)
      throws Exception {
    List<Message> messages = new ArrayList<>();
    try (var consumer = (ActiveMQMessageConsumer) session.createConsumer(name)) {
      Queue queue = unwrap(broker.getRegionBroker().getDestinationMap().get(name));
      long lastReceive = System.nanoTime();
      do {
        for (Message next; (next = consumer.receive(POLL_MILLIS)) != null; ) {
          messages.add(next);
          lastReceive = System.nanoTime();
        }
        assertThat(Duration.ofNanos(System.nanoTime() - lastReceive))
            .as("wait for %s after %d messages", name, messages.size())
            .isLessThan(TIMEOUT);
        session.createProducer(null).close(); // a round trip after the acknowledgements
      } while (!isIdle(queue, consumer.getConsumerId()));
    }
    return messages;
  }

  /**
   * Drains a broker in another process. The first {@code certain} messages must arrive unprompted;
   * then a marker finds the end.
   */
  static List<String> upToMarker(
      Session session, ActiveMQDestination name, MessageConsumer consumer, int certain)
      throws Exception {
    List<String> texts = new ArrayList<>();
    while (true) {
      if (texts.size() == Math.max(0, certain)) {
        session.createProducer(name).send(session.createTextMessage(MARKER));
      }
      Message next = consumer.receive(TIMEOUT.toMillis());
      assertThat(next).as("message %d of %s", texts.size() + 1, name).isNotNull();
      String text = next.getBody(String.class);
      if (text.equals(MARKER)) {
        return texts;
      }
      texts.add(text);
    }
  }

  private static Queue unwrap(Destination queue) {
    return queue instanceof DestinationFilter filter
        ? filter.getAdaptor(Queue.class)
        : (Queue) queue;
  }

  /** A wake-up stays pending until its page has been dispatched. */
  private static boolean isIdle(Queue queue, ConsumerId consumer) throws Exception {
    Object wakeups =
        ReflectionSupport.tryToReadFieldValue(Queue.class.getDeclaredField("pendingWakeups"), queue)
            .get();
    return ((Number) wakeups).longValue() == 0
        && queue.getConsumers().stream()
            .filter(each -> each.getConsumerInfo().getConsumerId().equals(consumer))
            .allMatch(each -> each.getPendingQueueSize() == 0 && each.getInFlightSize() == 0);
  }
}
