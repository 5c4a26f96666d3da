package io.levee.faults.cluster.exactlyonce.worker;

import jakarta.jms.JMSException;
import jakarta.jms.Message;
import java.util.SplittableRandom;
import org.apache.activemq.ScheduledMessage;
import org.apache.activemq.command.ActiveMQMessage;

/** The queues and message properties that workers, producer and oracle share. */
public final class Messages {

  /** The queue that workers consume. */
  public static final String ORDERS = "A";

  /** The queue that workers send to. */
  public static final String INVOICES = "B";

  /** The property with the order's number, in orders and invoices. */
  public static final String ORDER = "orderNumber";

  /** The property with the transaction that sent an invoice. */
  public static final String TRANSACTION = "writtenBy";

  /** The property that marks the copy of an invoice that came before its time. */
  public static final String WAS_EARLY = "wasEarly";

  /** The upper bound of a {@link #delay}. */
  public static final int MAX_DELAY_MILLIS = 1_500;

  private static final String NOT_BEFORE = "notBefore";

  private Messages() {}

  /** Asks for a random delay, which a broker without a scheduler ignores. */
  public static void delay(Message message, SplittableRandom random) throws JMSException {
    long millis = random.nextInt(1, MAX_DELAY_MILLIS);
    message.setLongProperty(ScheduledMessage.AMQ_SCHEDULED_DELAY, millis);
    message.setLongProperty(NOT_BEFORE, System.currentTimeMillis() + millis);
  }

  /** Whether a delayed message, or its original, reached its queue before its time. */
  public static boolean isEarly(Message message) throws JMSException {
    return message.getBooleanProperty(WAS_EARLY)
        || ((ActiveMQMessage) message).getBrokerInTime() < message.getLongProperty(NOT_BEFORE);
  }
}
