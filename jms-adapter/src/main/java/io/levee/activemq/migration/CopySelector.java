package io.levee.activemq.migration;

import io.levee.activemq.host.SelectorGuard;
import jakarta.jms.JMSException;
import java.util.Optional;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.SubscriptionInfo;
import org.apache.activemq.filter.BooleanExpression;
import org.apache.activemq.filter.MessageEvaluationContext;
import org.apache.activemq.selector.SelectorParser;
import org.apache.activemq.util.SubscriptionKey;

/** Which messages of a topic a durable subscription wants. */
public final class CopySelector {

  private final Optional<BooleanExpression> expression;

  private CopySelector(Optional<BooleanExpression> expression) {
    this.expression = expression;
  }

  public static CopySelector of(SubscriptionInfo subscription) throws JMSException {
    String selector = subscription.getSelector();
    return new CopySelector(
        selector == null || selector.isBlank()
            ? Optional.empty()
            : Optional.of(
                new SelectorGuard(
                    SelectorParser.parse(selector),
                    selector,
                    "the subscription " + new SubscriptionKey(subscription))));
  }

  boolean takesAll() {
    return expression.isEmpty();
  }

  public boolean takes(Message message) throws JMSException {
    if (takesAll()) {
      return true;
    }
    MessageEvaluationContext context = new MessageEvaluationContext();
    context.setDestination(message.getDestination());
    context.setMessageReference(message);
    return expression.get().matches(context);
  }
}
