package io.levee.activemq.fanout;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.destination.PendingSends;
import java.lang.reflect.Field;
import java.util.Optional;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.command.Message;
import org.apache.activemq.store.IndexListener.MessageContext;
import org.apache.activemq.transaction.Synchronization;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends a copy of a {@link FanOut} so that its queue is left as by a send outside a transaction.
 * Only a private field of the send's synchronization leads to the message and the queue.
 */
final class QueueCopies {

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);
  private static final Optional<Field> CONTEXT = findContext();

  private QueueCopies() {}

  private static Optional<Field> findContext() {
    try {
      Field field =
          Class.forName(Queue.class.getName() + "$CursorAddSync")
              .getDeclaredField("messageContext");
      field.setAccessible(true);
      return Optional.of(field);
    } catch (ReflectiveOperationException | RuntimeException e) {
      LOG.warn("With this ActiveMQ, fan-outs can turn off the cursor caches of their queues", e);
      return Optional.empty();
    }
  }

  /**
   * A transacted send holds its message's memory until after the cursor has looked for room. A
   * message that counts against itself turns the cache off early, which changes the dispatch order.
   */
  static void afterCommit(Synchronization copy) throws Exception {
    Optional<Message> message = messageOf(copy);
    message.ifPresent(Message::decrementReferenceCount);
    copy.afterCommit(); // releases the reference again, unless it fails
    message.ifPresent(Message::incrementReferenceCount);
  }

  /** A queue would count the send as pending for ever, and never turn its cursor cache back on. */
  static void afterRollback(Synchronization copy) throws Exception {
    copy.afterRollback();
    Optional<Message> message = messageOf(copy);
    if (message.isPresent() && message.get().getRegionDestination() instanceof Queue queue) {
      PendingSends.abandon(queue, message.get());
    }
  }

  private static Optional<Message> messageOf(Synchronization copy) throws IllegalAccessException {
    return CONTEXT.isPresent() && CONTEXT.get().getDeclaringClass().isInstance(copy)
        ? Optional.of(((MessageContext) CONTEXT.get().get(copy)).message)
        : Optional.empty();
  }
}
