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
 * Takes what comes to the consumers of one session, which calls it with one message at a time. In a
 * transacted session so many are taken together.
 */
final class Receiver implements MessageListener {

  private static final long PATIENCE_SECONDS = 300;

  private final Session session;
  private final LongAdder received;
  private final int together;
  private final int refuseOneIn;
  private long arrived;

  /**
   * Begins to receive.
   *
   * @param received counts what arrives, also for others
   * @param refuseOneIn how many messages come to one that is refused; 0 when none is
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

  @Override
  public void onMessage(Message message) {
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
   * Waits until so many arrived at all who count there.
   *
   * @throws IllegalStateException when they do not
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
