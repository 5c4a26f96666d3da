package io.levee.activemq.fanout;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.cursor.CursorUpdate;
import io.levee.activemq.destination.DestinationStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One synchronous send, while the broker copies it to queues one after another. A queue's send
 * returns before its copy is durable, and {@link #run} waits for all copies. Copies that other
 * threads send wait for their own syncs.
 *
 * <p>Any thread may call {@link #beforeFlowControl}. The monitor's holder waits only for the store,
 * never for a destination's lock.
 */
public final class FanOut {

  /** A step that may fail. */
  interface Step {
    void run() throws Exception;
  }

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);
  private static final ThreadLocal<FanOut> CURRENT = new ThreadLocal<>();

  private final ProducerBrokerExchange producer;
  private final ConnectionContext context;
  private final MessageId id;
  private final ActiveMQDestination addressed;
  private final List<PendingCopy> pending = new ArrayList<>();
  private JointCommit joint; // null until the first copy; only the sending thread sets it
  private boolean synced;
  private boolean ended;
  private Exception failure;

  private FanOut(ProducerBrokerExchange producer, Message message) {
    this.producer = producer;
    this.context = producer.getConnectionContext();
    this.id = message.getMessageId();
    this.addressed = message.getDestination();
  }

  /** Runs the send of {@code message}, and returns when all its copies are durable. */
  static void run(ProducerBrokerExchange producer, Message message, Step send) throws Exception {
    FanOut outer = CURRENT.get();
    FanOut fanOut = new FanOut(producer, message);
    CURRENT.set(fanOut);
    try {
      fanOut.attempt(send);
    } finally {
      CURRENT.set(outer);
      fanOut.end(); // also after a failure, which leaves the earlier copies in their queues
    }
    if (fanOut.failure != null) {
      throw fanOut.failure;
    }
  }

  /**
   * The fan-out that {@code message} is a copy in, if any. A thread also stores other messages
   * during a send, such as those that flow control had postponed.
   */
  public static Optional<FanOut> of(ConnectionContext context, Message message) {
    FanOut current = CURRENT.get();
    return current != null && current.accepts(context, message)
        ? Optional.of(current)
        : Optional.empty();
  }

  /** The addressed queue comes after its copies, so an ordinary send never begins a fan-out. */
  private boolean accepts(ConnectionContext sender, Message message) {
    if (joint == null && isInAddressedQueue(message)) {
      return false;
    }
    return producer.getConnectionContext().equals(sender)
        && id.equals(message.getMessageId())
        && message.isResponseRequired()
        && !message.isInTransaction();
  }

  private boolean isInAddressedQueue(Message message) {
    return message.getRegionDestination() instanceof Queue queue
        && queue.getActiveMQDestination().equals(addressed);
  }

  /** Takes over the wait for {@code copy}, or returns false if the caller has to wait. */
  public synchronized boolean tryAwaitLater(PendingCopy copy) {
    if (!synced) {
      begin();
      pending.add(copy);
    }
    return !synced;
  }

  /**
   * Takes over a copy that must be stored before its dispatch, or returns false if the caller has
   * to store it.
   */
  public static boolean tryJoin(
      Queue queue, DestinationStore store, ConnectionContext context, Message message)
      throws IOException {
    Optional<FanOut> fanOut = of(context, message);
    return fanOut.isPresent()
        && CursorUpdate.isAvailable()
        && JointCommit.isSmall(message)
        && fanOut.get().join(queue, store, message);
  }

  private synchronized boolean join(Queue queue, DestinationStore store, Message message)
      throws IOException {
    if (synced) {
      return false;
    }
    begin();
    try {
      joint.add(queue, store, message);
      return true;
    } catch (IOException | RuntimeException e) {
      fail(e); // it may concern earlier copies, whatever this queue's caller makes of it
      throw e;
    }
  }

  /** Each later copy reads its context from the exchange. */
  private void begin() {
    if (joint == null) {
      joint = new JointCommit(context);
      producer.setConnectionContext(new FanOutContext(context, this));
    }
  }

  /**
   * Makes the copies so far durable. Later copies wait for their own syncs.
   *
   * @throws IllegalStateException to abort the send if a copy has failed; {@link #run} reports the
   *     failure itself
   */
  synchronized void beforeFlowControl() {
    sync();
    if (failure != null && !ended) {
      throw new IllegalStateException("Cannot store a copy of " + id);
    }
  }

  private void end() {
    if (joint != null) {
      producer.setConnectionContext(context);
      synchronized (this) {
        sync();
        ended = true;
      }
      joint.updateCursors();
    }
  }

  private void sync() {
    if (!synced) {
      synced = true;
      pending.forEach(copy -> attempt(copy::start));
      attempt(joint::commit);
      pending.forEach(copy -> attempt(() -> awaitUnlessQueueIsRemoved(copy)));
    }
  }

  /** The other queues have their copies, and would get them twice if the producer sent again. */
  private void awaitUnlessQueueIsRemoved(PendingCopy copy)
      throws InterruptedException, ExecutionException {
    try {
      copy.await();
    } catch (ExecutionException e) {
      if (!(e.getCause() instanceof IOException cause && RemovedQueues.caused(cause))) {
        throw e;
      }
      RemovedQueues.logSkipped(id, cause);
    }
  }

  private void attempt(Step step) {
    try {
      step.run();
    } catch (Exception e) {
      fail(e);
    }
  }

  /** The producer gets the first failure. */
  private synchronized void fail(Exception e) {
    if (failure == null) {
      failure = e;
    } else if (!failure.equals(e)) {
      LOG.debug("A further copy of {} has failed", id, e);
    }
  }
}
