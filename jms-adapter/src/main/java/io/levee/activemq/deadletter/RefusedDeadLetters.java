package io.levee.activemq.deadletter;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.access.PlainLogger;
import io.levee.activemq.destination.DestinationStore;
import io.levee.store.Position;
import io.levee.store.StoredMessage;
import java.io.IOException;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.BaseDestination;
import org.apache.activemq.broker.region.IndirectMessageReference;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageAck;
import org.slf4j.Logger;

/**
 * Dead-letters the messages again that a queue has dropped from its memory, but whose dead letter
 * was refused. They are still stored in the queue, which would only see them after a restart.
 */
final class RefusedDeadLetters implements Runnable {

  static final long PERIOD_MILLIS = 1_000;

  /** Holds neither the message nor a stack trace, because a whole backlog can expire. */
  private record Refused(
      DestinationStore source,
      BaseDestination queue,
      Position position,
      Subscription consumer,
      String cause) {}

  /** A dead letter records only the text of its cause. */
  private static final class Cause extends Exception {
    private static final long serialVersionUID = 1L;

    Cause(String text) {
      super(text, null, false, false);
    }

    @Override
    @SuppressWarnings("OverrideThrowableToString") // the text already names a class
    public String toString() {
      return getMessage();
    }
  }

  /**
   * Keeps a message that goes to the end of its own queue until the next period. The rejecting
   * thread holds its consumer's lock, under which that queue's locks must not be taken. The delay
   * also slows a consumer down that rejects everything.
   */
  static final class Postponed extends IOException {
    private static final long serialVersionUID = 1L;
  }

  private static final Logger LOG = PlainLogger.of(AdapterLog.NAME);
  private static final int MAX_PAUSE_PERIODS = 30;
  private static final int MAX_AT_ONCE = 256;

  private final Broker broker;
  private final Queue<Refused> waiting = new LinkedBlockingQueue<>();
  private final Queue<Refused> postponed = new LinkedBlockingQueue<>();
  private volatile boolean stopped;
  private int failedRounds; // only the broker's timer uses this and the next field
  private int pausePeriods;

  RefusedDeadLetters(Broker broker) {
    this.broker = broker;
  }

  /** Does not block. */
  void add(
      DestinationStore source,
      Position position,
      MessageReference message,
      Subscription consumer,
      Throwable cause,
      Throwable refusal) {
    BaseDestination queue = (BaseDestination) message.getRegionDestination();
    source.acks().countAwaitedLetter(position, 1);
    (refusal instanceof Postponed ? postponed : waiting)
        .add(new Refused(source, queue, position, consumer, String.valueOf(cause)));
  }

  static boolean isRetry(Throwable cause) {
    return cause instanceof Cause;
  }

  void stop() {
    stopped = true;
  }

  /** Begins with one message, and goes on with more as long as none is refused again. */
  @Override
  public void run() {
    for (int left = postponed.size(); left > 0 && !stopped; left--) {
      retry(postponed.remove(), false);
    }
    if (pausePeriods > 0) {
      pausePeriods--;
      return;
    }
    for (int count = 1; !stopped && !waiting.isEmpty(); count = Math.min(2 * count, MAX_AT_ONCE)) {
      if (!retry(count)) {
        LOG.warn(
            "{} expired or rejected messages stay in their queues until their dead letters can be"
                + " stored. Free disk space, or see the earlier warnings.",
            waiting.size());
        pausePeriods = Math.min(MAX_PAUSE_PERIODS, failedRounds++);
        return;
      }
      failedRounds = 0;
    }
  }

  private boolean retry(int count) {
    int left = waiting.size();
    for (int i = Math.min(count, left); i > 0; i--, left--) {
      if (!retry(waiting.remove(), i == 1)) {
        return false;
      }
    }
    return waiting.size() <= left;
  }

  private boolean retry(Refused next, boolean awaitOutcome) {
    try {
      send(next);
      if (awaitOutcome) {
        next.source().read(store -> store);
      }
      next.source().acks().countAwaitedLetter(next.position(), -1);
      return true;
    } catch (Exception e) {
      LOG.warn("Cannot dead-letter a message of {}", next.source().getDestination(), e);
      waiting.add(next);
      return false;
    }
  }

  /** Takes the same two steps as the queue. */
  private void send(Refused refused) throws Exception {
    DestinationStore source = refused.source();
    Optional<StoredMessage> stored =
        source.isRemoved()
            ? Optional.empty()
            : source.gate().call(store -> store.read(refused.position()));
    Message message = stored.isEmpty() ? null : source.toJms(stored.get()).orElse(null);
    if (message == null) {
      return;
    }
    message.setRegionDestination(refused.queue());
    ConnectionContext context = refused.queue().createConnectionContext();
    Throwable cause = new Cause(refused.cause());
    MessageReference reference = new IndirectMessageReference(message);
    broker.getRoot().sendToDeadLetterQueue(context, reference, refused.consumer(), cause);
    source.removeMessage(context, new MessageAck(message, MessageAck.STANDARD_ACK_TYPE, 1));
  }
}
