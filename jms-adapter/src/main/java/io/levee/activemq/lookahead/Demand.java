package io.levee.activemq.lookahead;

import io.levee.activemq.access.PlainLogger;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.command.ConsumerId;
import org.apache.activemq.filter.MessageEvaluationContext;
import org.apache.activemq.filter.NonCachedMessageEvaluationContext;
import org.slf4j.Logger;

/**
 * The consumers of one {@link SelectorScan} that had room at the start of the last {@link Pass}.
 */
final class Demand {

  private static final Logger LOG = PlainLogger.of(Demand.class);

  final List<Subscription> consumers;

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
    this.consumers = new CopyOnWriteArrayList<>(consumers); // producers read it without a lock
    this.sample = consumers.getFirst();
    this.readsBodies =
        selection.selectsBodies || sample.getContext().getMessageAuthorizationPolicy() != null;
  }

  void begin(int priority) {
    progress = selection.at(priority);
    from = progress.begin(group -> consumerFor(group).isPresent());
  }

  static MessageEvaluationContext context(Queue queue, MessageReference message) {
    MessageEvaluationContext context = new NonCachedMessageEvaluationContext();
    context.setDestination(queue.getActiveMQDestination());
    context.setMessageReference(message);
    return context;
  }

  boolean matches(MessageEvaluationContext context) {
    MessageReference message = context.getMessageReference();
    try {
      return sample.matches(message, context);
    } catch (IOException e) {
      LOG.debug("Leaving the malformed message {} to the page", message.getMessageId(), e);
      return false;
    }
  }

  /** Whether the page has a match of {@code group}, or with null one for any consumer. */
  boolean waitsInPage(String group) {
    return selection.groupsIn(queue, sample).contains(group);
  }

  /** Whether this priority has nothing for a consumer up to the sequence {@code last}. */
  boolean hasRead(int priority, long last) {
    begin(priority);
    return from >= last;
  }

  /** Returns the consumer for a message of {@code group}, which may be null. */
  Optional<Subscription> consumerFor(String group) {
    ConsumerId owner = group == null ? null : queue.getMessageGroupOwners().get(group);
    return consumers.stream()
        .filter(each -> owner == null || owner.equals(each.getConsumerInfo().getConsumerId()))
        .min(Comparator.comparingInt(this::rank).thenComparingInt(Subscription::getInFlightSize));
  }

  /**
   * As {@link #consumerFor}, on a producer's thread. A synchronous dispatch would make it wait for
   * the consumer's socket.
   */
  Optional<Subscription> shortcutFor(String group) {
    return consumerFor(group).filter(each -> each.getConsumerInfo().isDispatchAsync());
  }

  private int rank(Subscription consumer) {
    return queue.isUseConsumerPriority() ? -consumer.getConsumerInfo().getPriority() : 0;
  }
}
