package io.levee.faults.cluster.load;

import io.levee.faults.history.Event;
import io.levee.faults.history.Finding;
import io.levee.faults.history.History;
import io.levee.faults.history.Item;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.List;

/** Consumes one route in transactions, until it has acknowledged the end marker. */
final class Consumer extends Client {
  /** The prefix of the producers whose message is the last one. */
  static final String END_MARKER = "end-";

  private static final long WAIT_MILLIS = 20;

  /** The client keeps the messages of an open transaction. */
  private static final long MAX_TRANSACTION_BYTES = 20 << 20;

  private final Route route;
  private final int transactionSize;
  private volatile boolean subscribed;

  Consumer(Route route, int transactionSize, String url, History history) throws JMSException {
    super(route.name(), url, history);
    this.route = route;
    this.transactionSize = transactionSize;
  }

  @Override
  void run(Connection connection) throws JMSException {
    Session session = connection.createSession(Session.SESSION_TRANSACTED);
    MessageConsumer consumer = route.subscribe(session);
    subscribed = true;
    boolean finished = false;
    while (!finished) {
      List<Item> items = receive(consumer);
      if (!items.isEmpty()) {
        String transaction = history.begin(name, Event.RECEIVE, items);
        Event outcome = commit(session);
        history.end(name, transaction, outcome);
        finished =
            outcome != Event.ROLLED_BACK
                && items.stream().anyMatch(item -> item.producer().startsWith(END_MARKER));
      }
    }
  }

  private List<Item> receive(MessageConsumer consumer) throws JMSException {
    List<Item> items = new ArrayList<>();
    long bytes = 0;
    while (items.size() < transactionSize && bytes < MAX_TRANSACTION_BYTES) {
      BytesMessage message = (BytesMessage) consumer.receive(WAIT_MILLIS);
      if (message == null) {
        break;
      }
      Item item = Payloads.read(route, message);
      Finding.DEAD_LETTERED.unless(
          route != Route.DEAD_LETTERS || item.producer().startsWith(END_MARKER), item.toString());
      items.add(item);
      bytes += message.getBodyLength();
    }
    return items;
  }

  boolean isSubscribed() {
    return subscribed;
  }
}
