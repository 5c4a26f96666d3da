package io.levee.cli.demo;

import io.levee.cli.client.ClientThreads;
import io.levee.cli.client.GeneratedBody;
import io.levee.cli.client.Target;
import io.levee.cli.demo.Ledger.Delivery;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.command.ActiveMQQueue;

/**
 * Receives messages in transactions and tries the next address whenever the broker is gone.
 *
 * <p>Its transport is the plain one, so that a commit without an answer is an error here, and not
 * something that the client sorts out by itself.
 */
final class DemoConsumer implements ClientThreads.Work {

  private static final int BATCH = 100;
  private static final long FIRST_OF_BATCH_MILLIS = 500;
  private static final long REST_OF_BATCH_MILLIS = 20;
  private static final long PAUSE_MILLIS = 20;

  private final DemoPlan plan;
  private final Ledger ledger;
  private final List<String> addresses;
  private final BooleanSupplier done;

  /** A consumer that goes on until {@code done}. */
  DemoConsumer(DemoPlan plan, Ledger ledger, List<String> addresses, BooleanSupplier done) {
    this.plan = plan;
    this.ledger = ledger;
    this.addresses = addresses;
    this.done = done;
  }

  @Override
  public void run() throws InterruptedException {
    for (int next = 0; !done.getAsBoolean(); next = (next + 1) % addresses.size()) {
      try {
        connectAndReceive(addresses.get(next));
      } catch (JMSException e) {
        TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
      }
    }
  }

  private void connectAndReceive(String address) throws JMSException, InterruptedException {
    ActiveMQConnectionFactory connections = Target.confirmed(address);
    // The client would keep a message to itself that it has seen before; here it has to show.
    connections.setCheckForDuplicates(false);
    try (Connection connection = connections.createConnection();
        Session session = connection.createSession(true, Session.SESSION_TRANSACTED);
        MessageConsumer consumer = session.createConsumer(new ActiveMQQueue(DemoPlan.QUEUE))) {
      connection.start();
      while (!done.getAsBoolean()) {
        if (leavesBacklog()) {
          commit(session, receiveBatch(consumer));
        } else {
          TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        }
      }
    }
  }

  private boolean leavesBacklog() {
    long sent = ledger.sentCount();
    return sent >= plan.messages() || sent - ledger.acknowledgedCount() > plan.backlog();
  }

  private List<Delivery> receiveBatch(MessageConsumer consumer) throws JMSException {
    List<Delivery> batch = new ArrayList<>(BATCH);
    long waitMillis = FIRST_OF_BATCH_MILLIS;
    while (batch.size() < BATCH) {
      BytesMessage message = (BytesMessage) consumer.receive(waitMillis);
      if (message == null) {
        break;
      }
      batch.add(ledger.delivered(idOf(message)));
      waitMillis = REST_OF_BATCH_MILLIS;
    }
    return batch;
  }

  private void commit(Session session, List<Delivery> batch) throws JMSException {
    if (batch.isEmpty()) {
      return;
    }
    try {
      session.commit();
    } catch (JMSException e) {
      ledger.inDoubt(batch);
      throw e;
    }
    ledger.acknowledged(batch);
  }

  /** The number of a message that came back as it was sent. */
  private int idOf(BytesMessage message) throws JMSException {
    int id = message.getIntProperty(DemoProducer.ID);
    byte[] body = new byte[(int) message.getBodyLength()];
    message.readBytes(body);
    if (!GeneratedBody.isOf(id, body, plan.sizeBytes())) {
      throw new IllegalStateException("The body of message " + id + " differs from the one sent.");
    }
    return id;
  }
}
