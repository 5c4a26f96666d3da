package io.levee.activemq.cursor;

import io.levee.activemq.access.AdapterLog;
import java.lang.reflect.Method;
import java.util.Optional;
import org.apache.activemq.broker.region.Queue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves the messages that the store has announced into a queue's cursor. The queue does this only
 * at the end of a send, which is too early for a message that is committed later, and it has no
 * public method for it.
 */
public final class CursorUpdate {

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);
  private static final Optional<Method> METHOD = find();

  private CursorUpdate() {}

  private static Optional<Method> find() {
    try {
      Method method = Queue.class.getDeclaredMethod("doPendingCursorAdditions");
      method.setAccessible(true);
      return Optional.of(method);
    } catch (NoSuchMethodException | RuntimeException e) {
      LOG.warn("With this ActiveMQ, replicated sends are committed one by one", e);
      return Optional.empty();
    }
  }

  public static boolean isAvailable() {
    return METHOD.isPresent();
  }

  /** Takes the queue's locks, so the store's committing thread must not call it. */
  public static void run(Queue queue) {
    boolean interrupted = Thread.interrupted(); // the queue locks interruptibly
    try {
      METHOD.orElseThrow().invoke(queue);
    } catch (ReflectiveOperationException e) {
      LOG.warn("Cannot add stored messages to the cursor of {}", queue.getActiveMQDestination(), e);
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
