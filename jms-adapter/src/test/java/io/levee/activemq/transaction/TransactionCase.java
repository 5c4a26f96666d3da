package io.levee.activemq.transaction;

import static io.levee.activemq.StartedAdapter.CONTEXT;
import static io.levee.activemq.StartedAdapter.ack;
import static io.levee.activemq.StartedAdapter.id;
import static io.levee.activemq.StartedAdapter.message;

import io.levee.activemq.AdapterCase;
import java.util.ArrayList;
import java.util.List;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.TransactionId;
import org.apache.activemq.store.MessageStore;
import org.apache.activemq.store.TopicMessageStore;
import org.apache.activemq.store.TransactionStore;
import org.junit.jupiter.api.BeforeEach;

/** A queue, a topic and the transaction store, worked on as a broker does. */
abstract class TransactionCase extends AdapterCase {

  static final ActiveMQQueue QUEUE = new ActiveMQQueue("orders");
  static final ActiveMQTopic TOPIC = new ActiveMQTopic("prices");

  final List<Object> events = new ArrayList<>();
  MessageStore queue;
  TopicMessageStore topic;
  TransactionStore transactions;

  @BeforeEach
  final void openStores() throws Exception {
    transactions = started.adapter().createTransactionStore();
    queue = started.queue("orders");
    topic = started.topic("prices");
  }

  final void restart() throws Exception {
    started.restart();
    openStores();
  }

  final void send(MessageStore store, int number, TransactionId transaction) throws Exception {
    Message message = message(store.getDestination(), number);
    message.setTransactionId(transaction);
    store.addMessage(CONTEXT, message);
  }

  final void take(int number, TransactionId transaction) throws Exception {
    queue.removeMessage(CONTEXT, ack(QUEUE, id(number), transaction));
  }

  final void settle(int number, TransactionId transaction) throws Exception {
    MessageAck settled = ack(TOPIC, id(number), transaction);
    topic.acknowledge(CONTEXT, "client", "a", settled.getLastMessageId(), settled);
  }
}
