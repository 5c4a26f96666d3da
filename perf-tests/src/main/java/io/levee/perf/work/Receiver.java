package io.levee.perf.work;

import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageListener;
import jakarta.jms.Session;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/**
 * The listener for the consumers of one session, which calls it with one message at a time. In a
 * transacted session it commits in batches.
 */
final class Receiver implements MessageListener {

  private static final long PATIENCE_SECONDS = 300;

  private final Session session;
  private final LongAdder received;
  private final int together;
  private final int refuseOneIn;
  private long arrived;
  private volatile DeliveryTimes times; // null if the messages have no stamp

  /**
   * Starts to receive.
   *
   * @param received counts the messages, and may be shared with other receivers
   * @param refuseOneIn rejects one message in this many; 0 for none
   */
  Receiver(
      Session session,
      List<? extends Destination> destinations,
      LongAdder received,
      int together,
      int refuseOneIn)
      throws JMSException {
    this.session = session;
    this.received = received;
    this.together = Math.max(1, together);
    this.refuseOneIn = refuseOneIn;
    for (Destination each : destinations) {
      session.createConsumer(each).setMessageListener(this);
    }
  }

  /** Records when later messages arrive. */
  void recordIn(DeliveryTimes deliveryTimes) {
    times = deliveryTimes;
  }

  @Override
  public void onMessage(Message message) {
    try {
      if (times != null) {
        times.arrived(message);
      }
    } catch (JMSException e) {
      throw new IllegalStateException("cannot read when a message was sent", e);
    }
    arrived++;
    received.increment();
    if (refuseOneIn > 0 && arrived % refuseOneIn == 0) {
      throw new IllegalStateException("rejected on purpose, to create a dead letter");
    }
    try {
      if (session.getTransacted() && arrived % together == 0) {
        session.commit();
      }
    } catch (JMSException e) {
      throw new IllegalStateException("cannot commit the received messages", e);
    }
  }

  /**
   * Waits until the shared counter has reached {@code messages}.
   *
   * @throws IllegalStateException if the messages do not arrive
   */
  static void await(LongAdder received, long messages) throws InterruptedException {
    long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
    while (received.sum() < messages) {
      if (System.nanoTime() > until) {
        throw new IllegalStateException(
            "timed out after receiving %d of %d messages".formatted(received.sum(), messages));
      }
      Thread.sleep(1);
    }
  }
}
