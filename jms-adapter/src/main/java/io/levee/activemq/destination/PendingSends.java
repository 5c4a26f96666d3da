package io.levee.activemq.destination;

import io.levee.activemq.access.AdapterLog;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.command.Message;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A queue's private count of the sends that have not reached its cursor. The queue turns its cursor
 * cache back on only while no other send is pending.
 */
public final class PendingSends {

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);
  private static final Optional<VarHandle> COUNT = find();

  private PendingSends() {}

  private static Optional<VarHandle> find() {
    try {
      return Optional.of(
          MethodHandles.privateLookupIn(Queue.class, MethodHandles.lookup())
              .findVarHandle(Queue.class, "pendingSends", AtomicInteger.class));
    } catch (ReflectiveOperationException | RuntimeException e) {
      LOG.warn("With this ActiveMQ, a refused send can keep a queue's cursor cache off", e);
      return Optional.empty();
    }
  }

  /** Ends a send whose commit failed after the store's method had returned to {@code queue}. */
  public static void abandon(Queue queue, Message message) {
    boolean announced = message.getMessageId().getFutureOrSequenceLong() != null;
    if (!announced) { // otherwise the queue's next cursor update counts it
      COUNT.ifPresent(count -> ((AtomicInteger) count.get(queue)).decrementAndGet());
    }
  }
}
