package io.levee.faults.cluster.load;

import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.List;

/** Consumes one route in transactions, until it has acknowledged the end marker. */
final class Consumer extends Client {

  /** The prefix of the producers whose message is the last one. */
  static final String END_MARKER = "end-";

  private static final int TRANSACTION_SIZE = 5;
  private static final int BACKLOG_TRANSACTION_SIZE = 200;
  private static final long WAIT_MILLIS = 20;

  private final Route route;
  private final History history;
  private volatile boolean subscribed;

  Consumer(Route route, String url, History history) throws JMSException {
    super(route.name(), url);
    this.route = route;
    this.history = history;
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
        history.beginReceipt(items);
        Outcome outcome = commit(session);
        history.received(items, outcome);
        finished = outcome != Outcome.ROLLED_BACK && items.stream().anyMatch(Consumer::isEnd);
      }
    }
  }

  private static boolean isEnd(Item item) {
    return item.producer().startsWith(END_MARKER);
  }

  private List<Item> receive(MessageConsumer consumer) throws JMSException {
    List<Item> items = new ArrayList<>();
    while (items.size() < (route.isBacklog() ? BACKLOG_TRANSACTION_SIZE : TRANSACTION_SIZE)) {
      Message message = consumer.receive(WAIT_MILLIS);
      if (message == null) {
        break;
      }
      items.add(Payloads.read(route, message));
    }
    return items;
  }

  boolean isSubscribed() {
    return subscribed;
  }
}
