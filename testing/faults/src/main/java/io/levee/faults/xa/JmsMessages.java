package io.levee.faults.xa;

import io.levee.faults.history.Body;
import io.levee.faults.history.Finding;
import io.levee.faults.history.History;
import io.levee.faults.history.Item;
import io.levee.faults.xa.OrderTransaction.Messages;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.XASession;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import javax.transaction.xa.XAResource;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.ScheduledMessage;
import org.apache.activemq.command.ActiveMQMessage;

/** An XA session of a JMS client, with a consumer and a producer that live as long as it. */
final class JmsMessages implements Messages {

  static final int MAX_DELAY_MILLIS = 1_500;

  private static final String NOT_BEFORE = "notBefore";

  private final XASession session;
  private final XAResource resource;
  private final MessageProducer invoices;
  private final Optional<String> orderQueue;
  private final MessageConsumer orders;
  private final Duration wait;
  private final SplittableRandom random;

  /** A session without an {@code orderQueue} only sends. */
  JmsMessages(
      XASession session,
      Probe probe,
      Optional<String> orderQueue,
      Duration wait,
      SplittableRandom random)
      throws JMSException {
    this.session = session;
    this.orderQueue = orderQueue;
    this.wait = wait;
    this.random = random;
    resource = resource(session, probe);
    invoices = session.createProducer(null);
    orders =
        orderQueue.isEmpty() ? null : session.createConsumer(session.createQueue(orderQueue.get()));
  }

  static XAResource resource(XASession session, Probe probe) {
    return ObservedResource.named("broker", session.getXAResource(), probe);
  }

  /** Sends orders in one transaction. */
  static void offer(String url, List<Item> orders) throws JMSException {
    try (Connection connection = new ActiveMQConnectionFactory(url).createConnection()) {
      Session session = connection.createSession(Session.SESSION_TRANSACTED);
      MessageProducer producer = session.createProducer(null);
      for (Item order : orders) {
        producer.send(session.createQueue(order.queue()), message(session, XaOrders.bodyOf(order)));
      }
      session.commit();
    }
  }

  static Message message(Session session, byte[] body) throws JMSException {
    BytesMessage message = session.createBytesMessage();
    message.writeBytes(body);
    return message;
  }

  /** Asks for a random delay, which a broker without a scheduler ignores. */
  static Message delayed(Message message, SplittableRandom random) throws JMSException {
    long millis = random.nextInt(1, MAX_DELAY_MILLIS);
    message.setLongProperty(ScheduledMessage.AMQ_SCHEDULED_DELAY, millis);
    message.setLongProperty(NOT_BEFORE, System.currentTimeMillis() + millis);
    return message;
  }

  /** Reports a delayed message that reached its queue before its time. */
  static void checkDelay(History history, Item item, Message message) throws JMSException {
    long early =
        message.getLongProperty(NOT_BEFORE) - ((ActiveMQMessage) message).getBrokerInTime();
    if (early > 0) {
      history.report(Finding.EARLY, item + " reached its queue " + early + " ms before its time");
    }
  }

  static Item item(String queue, Message message) throws JMSException {
    return Body.read(queue, message.getBody(byte[].class));
  }

  @Override
  public XAResource resource() {
    return resource;
  }

  @Override
  public Optional<Item> receive(Consumer<String> notes) throws JMSException {
    Message order = orders.receive(wait.toMillis());
    if (order == null) {
      return Optional.empty();
    }
    notes.accept(
        "delivery " + order.getIntProperty("JMSXDeliveryCount") + " of " + order.getJMSMessageID());
    return Optional.of(item(orderQueue.orElseThrow(), order));
  }

  @Override
  public void send(Item item, int bytes, Consumer<String> notes) throws JMSException {
    Message invoice = delayed(message(session, Body.of(item, bytes)), random);
    invoices.send(session.createQueue(item.queue()), invoice);
    boolean inBranch = ((ActiveMQMessage) invoice).isInTransaction();
    notes.accept("sent " + invoice.getJMSMessageID() + (inBranch ? "" : " without an XID"));
  }
}
