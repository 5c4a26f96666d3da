package io.levee.activemq.admin;

import io.levee.activemq.admin.EditTransaction.Route;
import io.levee.activemq.destination.QueueStoreAdapter;
import io.levee.activemq.queue.LeveeQueue;
import io.levee.activemq.schema.MessageCopies;
import io.levee.leveldb.edit.Subject;
import jakarta.jms.JMSException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.DestinationStatistics;
import org.apache.activemq.broker.region.MessageReferenceFilter;
import org.apache.activemq.broker.region.QueueMessageReference;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.Message;

/**
 * A queue whose JMX operations reach each of its messages once. ActiveMQ's own loops end where the
 * memory does, and its copy repeats and recounts every earlier page. Its move is also a send and a
 * removal, with a commit each.
 */
final class EditableQueue extends LeveeQueue {

  EditableQueue(
      BrokerService broker,
      ActiveMQDestination name,
      QueueStoreAdapter stored,
      DestinationStatistics all,
      boolean looksAhead)
      throws Exception {
    super(broker, name, stored, all, looksAhead);
  }

  @Override
  public int copyMatchingMessages(
      ConnectionContext context, MessageReferenceFilter filter, ActiveMQDestination to, int max)
      throws Exception {
    return destination.equals(to) ? 0 : new QueueWalk(this, context, filter, max).copy(to);
  }

  @Override
  public int moveMatchingMessagesTo(
      ConnectionContext context, MessageReferenceFilter filter, ActiveMQDestination to, int max)
      throws Exception {
    return destination.equals(to)
        ? 0
        : new QueueWalk(this, context, filter, max).move(Route.FORWARDED, any -> to);
  }

  @Override
  public int removeMatchingMessages(MessageReferenceFilter filter, int max) throws Exception {
    return new QueueWalk(this, createConnectionContext(), filter, max).remove();
  }

  @Override
  public int retryMessages(ConnectionContext context, int max) throws Exception {
    return isDLQ()
        ? retry(context, (_, any) -> true, max)
        : super.retryMessages(context, max); // throws
  }

  private int retry(ConnectionContext context, MessageReferenceFilter filter, int max)
      throws Exception {
    MessageReferenceFilter withOrigin =
        (same, message) -> {
          ActiveMQDestination origin = message.getMessage().getOriginalDestination();
          return origin != null && !origin.equals(destination) && filter.evaluate(same, message);
        };
    return new QueueWalk(this, context, withOrigin, max)
        .move(Route.RETRY, Message::getOriginalDestination);
  }

  /** This is how JMX retries one message. */
  @Override
  public boolean moveMessageTo(
      ConnectionContext context, QueueMessageReference message, ActiveMQDestination to)
      throws Exception {
    String id = message.getMessageId().toString();
    if (!to.equals(message.getMessage().getOriginalDestination())) {
      return moveMessageTo(context, id, to);
    }
    Optional<String> obstacle = new MessageCopies(stored.gate()).whyNotRetry(message.getMessage());
    if (obstacle.isPresent()) {
      throw new JMSException("Cannot retry %s: %s.".formatted(id, obstacle.get()));
    }
    return retry(context, createMessageIdFilter(id), 1) > 0;
  }

  /** Counts the non-persistent messages that have been sent so far. */
  Subject.Unstored countUnstored() {
    long end = nextSequence();
    AtomicInteger count = new AtomicInteger();
    forEachUnstored(each -> count.addAndGet(isUnstored(each, end) && !each.isDropped() ? 1 : 0));
    return new Subject.Unstored(count.get(), end);
  }

  /** Returns how many bytes a walk may hold now. The broker does not count them. */
  long roomForMatches() {
    long limit = brokerService.getSystemUsage().getMemoryUsage().getLimit();
    long free = stored.session().memory().ceiling().freeBytes(memoryUsage);
    return Math.clamp(free, limit / 128, limit / 8);
  }
}
