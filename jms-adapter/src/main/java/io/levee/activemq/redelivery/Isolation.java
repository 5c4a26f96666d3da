package io.levee.activemq.redelivery;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.access.PlainLogger;
import io.levee.activemq.destination.DestinationStore;
import io.levee.activemq.host.PrivateMembers;
import io.levee.activemq.redelivery.Receiver.Entry;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.policy.DeadLetterStrategy;
import org.apache.activemq.command.ConsumerId;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.MessageDispatch;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.transport.TransmitCallback;
import org.slf4j.Logger;

/**
 * Finds the message that kills a consumer. From the first suspect on, the consumer's dispatches are
 * withheld in order, which to the broker looks like a slow network. Each suspect is then sent
 * alone, and is blamed for a crash during this trial. A trial ends with the acknowledgement, or
 * after a time, because the consumer may be collecting a batch. Thread-safe.
 */
final class Isolation {

  private static final Logger LOG = PlainLogger.of(AdapterLog.NAME);

  /** A dispatch cannot be cancelled, but every protocol drops one for an unknown consumer. */
  private static final ConsumerId NOBODY = new ConsumerId("levee-withheld:0:0");

  private static final long TRIAL_MILLIS = 1_000;
  private static final long BATCH_TRIAL_MILLIS = 50;
  private static final int NEAR = 8;

  /** From here on, no other such message is on trial: its consumer may be in the same process. */
  private static final int EXCLUSIVE_BLAMES = 2;

  /** The dispatch has no message yet: the broker takes that for sent, and may stop counting it. */
  private record Withheld(
      MessageDispatch dispatch, MessageId id, boolean startsGroup, Entry entry, History history) {
    boolean isFor(MessageReference message) {
      return message.getMessageId().equals(id)
          && message.getRegionDestination() instanceof Destination region
          && region.getActiveMQDestination().equals(dispatch.getDestination());
    }
  }

  private final Receiver receiver;
  private final Semaphore exclusive;
  private final int maxCrashes;
  private final Deque<Withheld> withheld = new ArrayDeque<>();
  private volatile boolean running;
  private volatile MessageDispatch released;
  private volatile boolean explained; // a killer was found, which clears those who were beside it
  private boolean batching;
  private long lastAckNanos;

  Isolation(Receiver receiver, Semaphore exclusive, int maxCrashes) {
    this.receiver = receiver;
    this.exclusive = exclusive;
    this.maxCrashes = maxCrashes;
  }

  /** Whether the dispatch must wait, in which case an empty one is sent instead. */
  @SuppressWarnings("ReferenceEquality")
  boolean withholds(MessageDispatch dispatch, Entry entry, History history) {
    if ((!running && !history.isSuspect()) || dispatch == released) {
      return false;
    }
    synchronized (this) {
      if (!running && !needsTrial(history)) {
        return false;
      }
      MessageDispatch later = new MessageDispatch();
      later.setConsumerId(dispatch.getConsumerId());
      later.setDestination(dispatch.getDestination());
      later.setRedeliveryCounter(dispatch.getRedeliveryCounter());
      later.setConsumer(dispatch.getConsumer());
      Message message = dispatch.getMessage();
      boolean startsGroup = message.isJMSXGroupFirstForConsumer();
      withheld.add(new Withheld(later, message.getMessageId(), startsGroup, entry, history));
      dispatch.setConsumerId(NOBODY);
      dispatch.setMessage(null);
      if (!running) {
        running = true;
        Thread.ofVirtual().name("levee-isolation").start(this::run);
      }
      return true;
    }
  }

  private boolean needsTrial(History history) {
    return history.isSuspect() && (!explained || history.blames() > 0);
  }

  /** The oldest message that has not been sent, or null. */
  synchronized MessageId firstWithheld() {
    return withheld.isEmpty() ? null : withheld.getFirst().id();
  }

  /** Call after an acknowledgement, and at the consumer's end. */
  void wake() {
    if (running) {
      synchronized (this) {
        lastAckNanos = System.nanoTime();
        notifyAll();
      }
    }
  }

  private synchronized Withheld next() {
    running = !withheld.isEmpty() && !receiver.isClosed();
    return running ? withheld.getFirst() : null;
  }

  private void run() {
    try {
      for (Withheld next; (next = next()) != null; ) {
        if (!load(next)) {
          removeFirst();
        } else if (next.history().crashes() >= maxCrashes
            && hasDeadLetterQueue(next.dispatch().getMessage())) {
          deadLetter(next);
        } else if (needsTrial(next.history())) {
          test(next);
        } else {
          send(next);
        }
      }
    } catch (Exception | Error e) { // the consumer would wait for ever
      if (!receiver.isClosed()) {
        var failure = new IOException("Cannot dispatch the messages of a crashed consumer", e);
        receiver.context().getConnection().serviceException(failure);
      }
    }
  }

  /** Gives the dispatch its message, or returns false if that was removed meanwhile. */
  private boolean load(Withheld next) throws Exception {
    MessageReference held =
        PrivateMembers.withDispatched(
            receiver.subscription(),
            all -> all.stream().filter(next::isFor).findAny().orElse(null));
    if (held == null) {
      return false;
    }
    next.dispatch().setMessage(held.getMessage());
    if (next.startsGroup()) {
      next.dispatch().getMessage().setJMSXGroupFirstForConsumer(true);
    }
    DestinationStore store = held instanceof Message ? null : DestinationStore.of(held);
    if (store == null || store.getMessage(next.id()) != null) { // or else it has no content
      return true;
    } else if (!held.isDropped() && !held.isExpired()) {
      throw new IOException("The store cannot read " + next.id());
    }
    receiver.settle(new MessageAck(next.dispatch(), MessageAck.INDIVIDUAL_ACK_TYPE, 1));
    return false;
  }

  private void test(Withheld suspect) throws IOException, InterruptedException {
    MessageId id = suspect.id();
    History history = suspect.history();
    boolean alone = await(() -> receiver.isOldest(id), batching ? 0 : TRIAL_MILLIS);
    boolean isExclusive = history.blames() >= EXCLUSIVE_BLAMES;
    if (isExclusive) {
      exclusive.acquire(); // its holder's trial has a time limit
    }
    try {
      receiver.beginTrial(suspect.entry(), history);
      send(suspect);
      long millis =
          alone
              ? TRIAL_MILLIS << (2 * (history.suspicion() - History.SUSPECT))
              : batchTrial(history);
      batching = !await(() -> !isUnacknowledged(id), millis);
      receiver.endTrial(suspect.entry(), batching);
    } finally {
      if (isExclusive) {
        exclusive.release();
      }
    }
  }

  /** A crash is noticed late, so the blame for it may belong a little before where it fell. */
  private synchronized long batchTrial(History history) {
    int next = withheld.isEmpty() ? 0 : withheld.getFirst().history().blames();
    boolean near = withheld.stream().limit(NEAR).anyMatch(each -> each.history().blames() > 0);
    long millis = near ? TRIAL_MILLIS / 4 : BATCH_TRIAL_MILLIS;
    return Math.max(millis, TRIAL_MILLIS * Math.min(Math.max(history.blames(), next), NEAR));
  }

  private boolean isUnacknowledged(MessageId id) {
    return PrivateMembers.withDispatched(
        receiver.subscription(), all -> all.stream().anyMatch(it -> it.getMessageId().equals(id)));
  }

  /** Polls, most often after an acknowledgement, whose transaction may be about to commit. */
  private boolean await(BooleanSupplier condition, long millis) throws InterruptedException {
    long start = System.nanoTime();
    for (long seen = start; !condition.getAsBoolean(); seen = System.nanoTime()) {
      long left = TimeUnit.MILLISECONDS.toNanos(millis) - (seen - start);
      synchronized (this) {
        if (left <= 0 || receiver.isClosed()) {
          return false;
        } else if (lastAckNanos - seen < 0) {
          long pause = Math.clamp(seen - lastAckNanos, 1_000_000, 100_000_000);
          TimeUnit.NANOSECONDS.timedWait(this, Math.min(left, pause));
        }
      }
    }
    return true;
  }

  /** Returns when the dispatch is on the wire, so that no later one overtakes it. */
  private void send(Withheld next) throws InterruptedException {
    CountDownLatch sent = new CountDownLatch(1);
    released = next.dispatch();
    released.setTransmitCallback(
        new TransmitCallback() {
          @Override
          public void onSuccess() {
            sent.countDown();
          }

          @Override
          public void onFailure() {
            sent.countDown();
          }
        });
    removeFirst();
    if (!receiver.isClosed()) {
      receiver.context().getConnection().dispatchAsync(released);
    }
    while (!receiver.isClosed() && !sent.await(100, TimeUnit.MILLISECONDS)) {}
    released = null;
  }

  private synchronized void removeFirst() {
    withheld.removeFirst();
  }

  /** The broker would discard a message that is in its dead-letter queue already. */
  private boolean hasDeadLetterQueue(Message message) {
    Destination region = (Destination) message.getRegionDestination();
    DeadLetterStrategy strategy = region.getDeadLetterStrategy();
    return strategy != null
        && !strategy
            .getDeadLetterQueueFor(message, receiver.subscription())
            .equals(message.getDestination());
  }

  /** Rejects the message as its consumer would, so that strategies and plug-ins apply. */
  private void deadLetter(Withheld killer) throws Exception {
    String cause =
        "Its consumer or broker died %d times with this message, which is the limit (maxCrashes)"
            .formatted(killer.history().crashes());
    LOG.warn("Giving up {} of {}. {}", killer.id(), killer.dispatch().getDestination(), cause);
    MessageAck ack = new MessageAck(killer.dispatch(), MessageAck.POISON_ACK_TYPE, 1);
    ack.setFirstMessageId(killer.id());
    ack.setPoisonCause(new Throwable(cause));
    receiver.settle(ack);
    explained = true;
    removeFirst();
  }
}
