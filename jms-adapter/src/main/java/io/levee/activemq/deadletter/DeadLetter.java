package io.levee.activemq.deadletter;

import io.levee.activemq.destination.DeadLetterSends;
import io.levee.activemq.limit.InternalSend;
import java.util.Optional;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.Subscription;

/**
 * A message that the calling thread is giving up.
 *
 * @param consumer null if none is involved
 * @param sends what replaces the message
 * @param attempt null until the request has passed the plug-ins
 */
public record DeadLetter(
    MessageReference message,
    Subscription consumer,
    DeadLetterSends sends,
    DeadLetterAddresses.Attempt attempt)
    implements InternalSend.Cause {

  public static Optional<DeadLetter> current() {
    return InternalSend.cause().filter(DeadLetter.class::isInstance).map(DeadLetter.class::cast);
  }
}
