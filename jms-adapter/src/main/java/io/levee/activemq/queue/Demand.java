package io.levee.activemq.queue;

import io.levee.activemq.access.PlainLogger;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.command.ConsumerId;
import org.apache.activemq.filter.MessageEvaluationContext;
import org.apache.activemq.filter.NonCachedMessageEvaluationContext;
import org.slf4j.Logger;

/** The consumers of one {@link SelectorScan} that have room during a {@link Pass}. */
final class Demand {

  private static final Logger LOG = PlainLogger.of(Demand.class);

  final List<Subscription> consumers;
  final boolean isBridge;

  /** Whether an XPath expression or an authorization policy may look at a message's body. */
  final boolean readsBodies;

  ScanProgress progress;

  /** The sequence after which {@link #progress} continues. */
  long from;

  private final Queue queue;
  private final SelectorScan selection;
  private final Subscription sample;

  Demand(Queue queue, SelectorScan selection, List<Subscription> consumers) {
    this.queue = queue;
    this.selection = selection;
    this.consumers = new ArrayList<>(consumers);
    this.sample = consumers.getFirst();
    this.isBridge = Lookahead.isBridge(sample);
    this.readsBodies =
        selection.selectsBodies || sample.getContext().getMessageAuthorizationPolicy() != null;
  }

  void begin(int priority) {
    progress = selection.at(priority, isBridge);
    from = progress.begin(group -> consumerFor(group).isPresent());
  }

  static MessageEvaluationContext context(Queue queue, MessageReference message) {
    MessageEvaluationContext context = new NonCachedMessageEvaluationContext();
    context.setDestination(queue.getActiveMQDestination());
    context.setMessageReference(message);
    return context;
  }

  boolean matches(MessageEvaluationContext context) {
    return matches(sample, context);
  }

  static boolean matches(Subscription consumer, MessageEvaluationContext context) {
    MessageReference message = context.getMessageReference();
    try {
      return consumer.matches(message, context);
    } catch (IOException e) {
      LOG.debug("Leaving the malformed message {} to the page", message.getMessageId(), e);
      return false;
    }
  }

  /** Whether earlier messages of {@code group}, which may be null, wait for their owner. */
  boolean defers(String group) {
    return group != null && selection.defers(group);
  }

  /** Returns the consumer for a message of {@code group}, which may be null. */
  Optional<Subscription> consumerFor(String group) {
    ConsumerId owner = group == null ? null : queue.getMessageGroupOwners().get(group);
    return consumers.stream()
        .filter(each -> owner == null || owner.equals(each.getConsumerInfo().getConsumerId()))
        .min(Comparator.comparingInt(this::rank).thenComparingInt(Subscription::getInFlightSize));
  }

  private int rank(Subscription consumer) {
    return queue.isUseConsumerPriority() ? -consumer.getConsumerInfo().getPriority() : 0;
  }
}
