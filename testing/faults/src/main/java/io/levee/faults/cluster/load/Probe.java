package io.levee.faults.cluster.load;

import io.levee.faults.history.Event;
import io.levee.faults.history.History;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.concurrent.CountDownLatch;

/** A client that connects first, and sends one message on command. */
public final class Probe extends Client {
  private final Target target;
  private final CountDownLatch released = new CountDownLatch(1);
  private volatile boolean connected;

  Probe(String name, String url, Target target, History history) throws JMSException {
    super(name, url, history);
    this.target = target;
  }

  @Override
  void run(Connection connection) throws JMSException, InterruptedException {
    Session session = connection.createSession(Session.AUTO_ACKNOWLEDGE);
    MessageProducer producer = session.createProducer(target.destination());
    connected = true;
    released.await();
    String send = history.begin(name, Event.SEND, Payloads.items(target, name, 0));
    producer.send(Payloads.create(session, name, 0));
    history.end(name, send, Event.COMMITTED);
  }

  boolean isConnected() {
    return connected;
  }

  /** Sends the message, and does not wait for the answer. */
  public void send() {
    released.countDown();
  }

  /** Returns whether the broker has confirmed the message. */
  public boolean isConfirmed() {
    return history.commits(name) > 0;
  }

  /** Returns whether the send has returned or failed. */
  public boolean isAnswered() {
    return isDone();
  }
}
