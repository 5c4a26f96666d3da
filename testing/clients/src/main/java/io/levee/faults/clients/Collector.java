package io.levee.faults.clients;

import io.levee.faults.clients.model.Address;
import io.levee.faults.clients.model.Lane;
import io.levee.faults.clients.model.Mark;
import io.levee.faults.clients.model.Payload;
import io.levee.faults.clients.stack.JmsMessages;
import io.levee.faults.cluster.BrokerInspector;
import io.levee.faults.history.Event;
import io.levee.faults.history.History;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.QueueBrowser;
import jakarta.jms.Session;
import java.util.Enumeration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.command.ActiveMQMessage;

/**
 * Consumes the results and dead letters into the history. It is connected only between events, so a
 * message that it sees twice was stored twice. Used by one thread.
 */
final class Collector implements AutoCloseable {

  private static final String SOURCE = "collector";
  private static final String END_MARKER = "endMarker";
  private static final long MARKER_WAIT_MILLIS = 10_000;
  private static final String DEAD_LETTERS = "ActiveMQ.DLQ";
  private static final List<String> QUEUES =
      List.of(Address.RESULTS.name(), Address.AUDIT.name(), DEAD_LETTERS);

  private final History history;
  private final Connection connection;
  private final Session consuming;
  private final Session queries;
  private final Map<String, MessageConsumer> consumers = new LinkedHashMap<>();

  Collector(String url, History history) throws JMSException {
    this.history = history;
    connection = new ActiveMQConnectionFactory(url + BrokerInspector.UNFILTERED).createConnection();
    connection.start();
    consuming = connection.createSession(Session.SESSION_TRANSACTED);
    queries = connection.createSession(Session.AUTO_ACKNOWLEDGE);
    for (String queue : QUEUES) {
      subscribe(queue);
    }
  }

  /** Consumes what has been dispatched so far. */
  void collect() throws JMSException {
    for (String queue : QUEUES) {
      MessageConsumer consumer = consumers.get(queue);
      for (Message next = consumer.receiveNoWait(); next != null; next = consumer.receiveNoWait()) {
        record(queue, next);
      }
    }
    consuming.commit();
  }

  /** Consumes everything that is left, once the workers have ended. */
  void drain(List<Lane> lanes) throws JMSException {
    for (Lane lane : lanes) {
      if (!lane.orders().topic()) {
        subscribe(lane.orders().name());
      }
    }
    for (String queue : consumers.keySet()) {
      Message marker = queries.createMessage();
      marker.setBooleanProperty(END_MARKER, true);
      queries.createProducer(queries.createQueue(queue)).send(marker);
    }
    for (String queue : consumers.keySet()) {
      Message next = consumers.get(queue).receive(MARKER_WAIT_MILLIS);
      while (next != null && !next.propertyExists(END_MARKER)) {
        record(queue, next);
        next = consumers.get(queue).receive(MARKER_WAIT_MILLIS);
      }
      if (next == null) {
        // KahaDB can stop dispatching a queue. What it withholds then counts as lost.
        history.note("no end marker in " + queue);
      }
    }
    consuming.commit();
  }

  private void subscribe(String queue) throws JMSException {
    consumers.put(queue, consuming.createConsumer(consuming.createQueue(queue)));
  }

  private void record(String queue, Message message) throws JMSException {
    Payload payload = Payload.parse(JmsMessages.text(message));
    String receipt = history.begin(SOURCE, Event.RECEIVE, List.of(payload.item()));
    if (queue.equals(DEAD_LETTERS)) {
      // The receipt stays open, because the broker also dead-letters copies of consumed messages.
      String cause = message.getStringProperty(ActiveMQMessage.DLQ_DELIVERY_FAILURE_CAUSE_PROPERTY);
      Mark.DEAD_LETTERED.write(history, SOURCE, payload, cause);
    } else {
      history.end(SOURCE, receipt, Event.COMMITTED);
      Mark.COLLECTED.write(history, SOURCE, payload, message.getJMSMessageID());
    }
  }

  /** Browses, because KahaDB's counts can be wrong after a restart with a prepared branch. */
  boolean hasOrders(Lane lane, int trial) throws JMSException {
    if (lane.orders().topic()) {
      return false;
    }
    try (QueueBrowser browser = queries.createBrowser(queries.createQueue(lane.orders().name()))) {
      for (Enumeration<?> orders = browser.getEnumeration(); orders.hasMoreElements(); ) {
        if (orders.nextElement() instanceof Message order
            && Payload.parse(JmsMessages.text(order)).trial() == trial) {
          return true;
        }
      }
      return false;
    }
  }

  /** Returns how many of a lane's orders are dispatched and not acknowledged. */
  long dispatched(Lane lane) throws JMSException {
    return BrokerInspector.statistics(queries, lane.orders().name(), lane.orders().topic())
        .getLong("inflightCount");
  }

  @Override
  public void close() throws JMSException {
    connection.close();
  }
}
