package io.levee.store.topic;

import io.levee.store.MessageStore;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Category;
import io.levee.store.StoreException.Code;
import io.levee.store.StoreTransaction;
import io.levee.store.topic.Settlement.Kind;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Has a handler work off the messages of a group, on threads of its own. Each message comes with
 * the transaction that acknowledges it: so what the handler writes there happens exactly once for
 * each message, whoever fails or dies meanwhile.
 *
 * <p>What the store cannot do for now, because its disk is full or a prepared branch holds a key,
 * is no fault of the message: it is tried again, and does not count as another delivery unless the
 * consumer ends meanwhile. For any thread.
 */
public final class TopicConsumer implements AutoCloseable {

  /** A worker may be in a commit and is never interrupted; he looks up now and then. */
  private static final long WAIT_MILLIS = 100;

  private static final long PAUSE_MILLIS = 500;

  private final MessageStore store;
  private final ConsumerGroup group;
  private final DeliveryHandler handler;
  private final List<Thread> workers;
  private final AtomicInteger working;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final AtomicReference<Throwable> reason = new AtomicReference<>();
  private final Queue<Delivery> unsettled = new ConcurrentLinkedQueue<>();
  private final AtomicInteger unreadable = new AtomicInteger(); // in a row
  private volatile boolean draining;

  private TopicConsumer(
      MessageStore store, ConsumerGroup group, int workers, DeliveryHandler handler) {
    this.store = Objects.requireNonNull(store, "store");
    this.group = Objects.requireNonNull(group, "group");
    this.handler = Objects.requireNonNull(handler, "handler");
    this.working = new AtomicInteger(workers);
    this.workers = IntStream.range(0, workers).mapToObj(number -> worker()).toList();
  }

  private Thread worker() {
    Thread worker = new Thread(this::work, "levee-consumer " + group.name());
    worker.setDaemon(true);
    return worker;
  }

  /**
   * Begins to hand messages to {@code handler}.
   *
   * @param group a group of {@code store}
   * @param workers how many messages are handled at once, at least 1; no more than the group
   *     {@linkplain GroupOptions#maxInFlight holds}. One that holds one keeps the topic's order
   */
  public static TopicConsumer start(
      MessageStore store, ConsumerGroup group, int workers, DeliveryHandler handler) {
    if (workers < 1) {
      throw new IllegalArgumentException("workers must be at least 1, not " + workers);
    }
    TopicConsumer consumer = new TopicConsumer(store, group, workers, handler);
    consumer.workers.forEach(Thread::start);
    return consumer;
  }

  /** Whether it was not closed and has not ended by itself. */
  public boolean isRunning() {
    return closed.getCount() > 0;
  }

  /**
   * Ends it when the group has nothing to hand out any more: not while others keep appending, nor
   * while a message fails that the group does not give up on. {@link #close} ends it sooner, and so
   * does what the store cannot do for now: the handler is told that it has {@linkplain
   * DeliveryHandler#ended ended}, and the group keeps the messages.
   */
  public void drain() {
    draining = true;
    join();
    close();
  }

  /**
   * Ends it, and waits for the messages that are being handled. It does not wait when a handler
   * calls it, and no longer when the thread is interrupted. Never called on the committing thread
   * ({@link StoreTransaction#beforeVisible}, or what follows a commit that nobody waits for): the
   * handlers wait for that one.
   */
  @Override
  public void close() {
    closed.countDown();
    join();
  }

  private void join() {
    if (workers.contains(Thread.currentThread())) {
      return;
    }
    try {
      for (Thread worker : workers) {
        worker.join();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void work() {
    try {
      boolean more = true;
      while (more && isRunning()) {
        more = takeNext();
      }
    } catch (Throwable e) { // a handler in another language may throw anything
      if (isRunning()) {
        reason.compareAndSet(null, e);
        closed.countDown();
      }
    } finally {
      if (working.decrementAndGet() == 0) {
        leave();
      }
    }
  }

  /** When nobody works any more: another worker would be handed out what is given back. */
  private void leave() {
    unsettled.forEach(this::giveBack);
    if (reason.get() != null) {
      handler.ended(reason.get());
    }
  }

  /** One at a time, so that none waits for another; answers whether there may be more. */
  private boolean takeNext() {
    boolean last = draining; // what came before that is handed out now
    Deliveries next;
    try {
      next = patiently(() -> group.poll(1, last ? 0 : WAIT_MILLIS), () -> {});
    } catch (StoreException e) {
      passOver(e);
      return true;
    }
    if (!next.messages().isEmpty() || (unreadable.get() > 0 && isRoom())) {
      unreadable.set(0);
    }
    if (next.lapsed() > 0) {
      handler.lapsed(next.lapsed());
    }
    next.messages().forEach(this::take);
    return !last || next.lapsed() > 0 || !next.messages().isEmpty();
  }

  private boolean isRoom() {
    GroupInfo now = group.info();
    return now.inFlight() < now.options().maxInFlight();
  }

  /**
   * A message that was handed out and cannot be read keeps no other from its turn, unless the group
   * has nothing else in flight and hands out no more.
   */
  private void passOver(StoreException damage) {
    if (damage.code() != Code.CORRUPT
        || unreadable.incrementAndGet() >= group.info().options().maxInFlight()) {
      throw damage;
    }
    handler.unreadable(damage);
  }

  private void take(Delivery delivery) {
    try {
      handle(delivery);
    } catch (Throwable e) {
      unsettled.add(delivery);
      throw e;
    }
  }

  /** Otherwise its deadline gives it back. */
  private void giveBack(Delivery delivery) {
    try {
      group.retry(delivery, 0);
    } catch (StoreException e) {
      // The store has its own reasons, and the consumer ends with the first one.
    }
  }

  private void handle(Delivery delivery) {
    try {
      patiently(() -> store.transact(tx -> done(delivery, tx)), () -> keep(delivery));
    } catch (NotDone e) {
      settle(delivery, e.answer);
    } catch (StoreException e) {
      if (e.category() != Category.REFUSED) {
        throw e;
      }
      settle(delivery, handler.failed(delivery, e));
    } catch (RuntimeException e) {
      settle(delivery, handler.failed(delivery, e));
    }
  }

  /** The acknowledgement comes first: also with a commit that the handler should have left out. */
  private Settlement done(Delivery delivery, StoreTransaction transaction) {
    transaction.acknowledge(delivery);
    Settlement answer = answer(delivery, transaction);
    Thread.interrupted(); // the same, for the commit
    if (answer.kind() != Kind.ACKNOWLEDGE) {
      throw new NotDone(answer);
    }
    return answer;
  }

  /** Of all that a handler can throw, only what befalls the whole machine is not his failure. */
  private Settlement answer(Delivery delivery, StoreTransaction transaction) {
    try {
      return handler.handle(delivery, transaction);
    } catch (RuntimeException e) {
      boolean interrupted = e instanceof StoreException wait && wait.code() == Code.INTERRUPTED;
      throw interrupted ? new IllegalStateException("The delivery handler was interrupted", e) : e;
    } catch (Throwable e) {
      if (e instanceof VirtualMachineError error && !(e instanceof StackOverflowError)) {
        throw error;
      }
      throw new IllegalStateException("The delivery handler threw " + e, e);
    }
  }

  /** Takes back what the handler wrote. */
  private static final class NotDone extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private final transient Settlement answer;

    NotDone(Settlement answer) {
      super(null, null, false, false);
      this.answer = answer;
    }
  }

  /** What the dead-letter topic refuses is given back, to be tried again when that takes it. */
  private void settle(Delivery delivery, Settlement settlement) {
    Settlement patient =
        settlement.kind() == Kind.RETRY && isOverdue(delivery)
            ? Settlement.retryAfterMillis(group.info().options().ackDeadlineMillis())
            : settlement;
    try {
      patiently(() -> patient.settle(group, delivery), () -> {});
    } catch (StoreException e) {
      if (settlement.kind() != Kind.REJECT || e.category() != Category.REFUSED) {
        throw e;
      }
      settle(delivery, Settlement.RETRY);
    }
  }

  /** Whether the group would have given up on it, and could not. */
  private boolean isOverdue(Delivery delivery) {
    int most = group.info().options().maxDeliveries();
    return most > 0 && delivery.deliveries() > most;
  }

  /** Has the group hand it to nobody else, in the pause and afterwards. */
  private void keep(Delivery delivery) {
    long deadline = group.info().options().ackDeadlineMillis();
    try {
      group.extend(delivery, deadline + Math.min(PAUSE_MILLIS, Long.MAX_VALUE - deadline));
    } catch (StoreException e) {
      if (e.category() != Category.RETRY) {
        throw e;
      } // then another worker may be handed it too, and one of them comes too late
    }
  }

  /**
   * Tries again what the store cannot do for now, unless somebody waits for the end. An interrupt
   * was meant for what the handler did, and not for this, though it may come late: then the commit
   * may have happened, and is refused when it is done again.
   */
  private <T> T patiently(Supplier<T> call, Runnable beforePause) {
    while (true) {
      try {
        Thread.interrupted();
        return call.get();
      } catch (StoreException e) {
        if (e.code() == Code.INTERRUPTED && isRunning()) {
          continue;
        }
        if (e.category() != Category.RETRY || draining) {
          throw e;
        }
        beforePause.run();
        if (isClosedAfterPause()) {
          throw e;
        }
      }
    }
  }

  private boolean isClosedAfterPause() {
    try {
      return closed.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return true;
    }
  }
}
