package io.levee.faults.clients.stack;

import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.net.URI;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.qpid.jms.JmsConnectionListener;
import org.apache.qpid.jms.message.JmsInboundMessageDispatch;

/** Counts the failovers of a Qpid connection. Thread-safe. */
final class QpidInterruptions implements JmsConnectionListener {

  private final AtomicInteger count = new AtomicInteger();

  int count() {
    return count.get();
  }

  @Override
  public void onConnectionInterrupted(URI broker) {
    count.incrementAndGet();
  }

  @Override
  public void onConnectionEstablished(URI broker) {}

  @Override
  public void onConnectionRestored(URI broker) {}

  @Override
  public void onConnectionFailure(Throwable error) {}

  @Override
  public void onInboundMessage(JmsInboundMessageDispatch message) {}

  @Override
  public void onSessionClosed(Session session, Throwable cause) {}

  @Override
  public void onConsumerClosed(MessageConsumer consumer, Throwable cause) {}

  @Override
  public void onProducerClosed(MessageProducer producer, Throwable cause) {}
}
