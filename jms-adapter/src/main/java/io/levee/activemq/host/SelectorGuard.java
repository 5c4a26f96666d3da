package io.levee.activemq.host;

import io.levee.activemq.access.PlainLogger;
import jakarta.jms.JMSException;
import java.lang.invoke.VarHandle;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.broker.region.AbstractSubscription;
import org.apache.activemq.broker.region.DurableTopicSubscription;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.broker.region.virtual.FilteredDestination;
import org.apache.activemq.command.ConsumerInfo;
import org.apache.activemq.filter.BooleanExpression;
import org.apache.activemq.filter.MessageEvaluationContext;
import org.slf4j.Logger;

/**
 * Makes a selector that throws count as no match. ActiveMQ catches only a {@link JMSException},
 * which is how it finds malformed messages, so any other failure would end a send or a dispatch.
 */
public final class SelectorGuard implements BooleanExpression {

  private static final Logger LOG = PlainLogger.of(SelectorGuard.class);
  static final MemberLookup LOOKUP = new MemberLookup();
  private static final VarHandle EXPRESSION =
      LOOKUP.field(AbstractSubscription.class, "selectorExpression", BooleanExpression.class);

  private final BooleanExpression selector;
  private final String description;
  private volatile long quietUntil = System.nanoTime();

  /** The warning names the selector's {@code text} and its {@code owner}. */
  public SelectorGuard(BooleanExpression selector, String text, String owner) {
    this.selector = selector;
    this.description = "\"" + text + "\" of " + owner;
  }

  /**
   * Cheap to repeat, which is necessary: JMX and a {@code noLocal} reconnect replace a selector.
   */
  public static void install(Subscription consumer) {
    BooleanExpression bare =
        consumer instanceof AbstractSubscription stock ? stock.getSelectorExpression() : null;
    if (bare != null && !(bare instanceof SelectorGuard)) {
      ConsumerInfo info = consumer.getConsumerInfo();
      Object name =
          consumer instanceof DurableTopicSubscription durable
              ? durable.getSubscriptionKey()
              : info.getConsumerId();
      String owner = "the consumer %s of %s".formatted(name, info.getDestination());
      EXPRESSION.compareAndSet(
          (AbstractSubscription) consumer,
          bare,
          new SelectorGuard(bare, info.getSelector(), owner));
    }
  }

  /** Guards one target of a composite destination. */
  public static void install(FilteredDestination target) {
    BooleanExpression bare = target.getFilter();
    if (bare != null && !(bare instanceof SelectorGuard)) {
      target.setFilter(
          new SelectorGuard(
              bare, target.getSelector(), "the forward to " + target.getDestination()));
    }
  }

  @Override
  public Object evaluate(MessageEvaluationContext message) throws JMSException {
    return matches(message);
  }

  @Override
  public boolean matches(MessageEvaluationContext message) throws JMSException {
    try {
      return selector.matches(message);
    } catch (RuntimeException | StackOverflowError e) { // LIKE and REGEX recurse
      if (System.nanoTime() - quietUntil >= 0) {
        quietUntil = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        LOG.warn(
            "The selector {} failed for message {}, which counts as no match: {}. Correct the selector or the message's properties. This is logged at most once a minute.",
            description,
            message.getMessageReference().getMessageId(),
            e.toString());
      }
      return false;
    }
  }
}
