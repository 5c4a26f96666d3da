package io.levee.store.topic;

import io.levee.store.ConsumerOptions;
import io.levee.store.MessageStore;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Category;
import io.levee.store.StoreException.Code;
import io.levee.store.StoreTransaction;
import io.levee.store.WorkQueueOptions;
import io.levee.store.worker.ConsumerLog;
import io.levee.store.worker.LeaseSource;
import io.levee.store.worker.TrackedDelivery;
import io.levee.store.worker.TrackedGroup;
import io.levee.store.worker.WorkerPool;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** The workers of a {@link TopicConsumer}. */
final class GroupWorkers extends WorkerPool<Delivery> {

  /** A pause of this length ends a series of unreadable messages. */
  private static final long SERIES_GAP_MILLIS = 100;

  /** After this many, a group without a backoff or a limit backs off like a work queue. */
  private static final int IMMEDIATE_DELIVERIES = 10;

  private static final Deliveries NONE = new Deliveries(List.of(), 0);

  private final MessageStore store;
  private final ConsumerGroup group;
  private final DeliveryHandler handler;
  private final AtomicInteger unreadable = new AtomicInteger(); // in a row

  GroupWorkers(
      MessageStore store,
      ConsumerGroup group,
      int workers,
      ConsumerOptions options,
      DeliveryHandler handler) {
    super(Objects.requireNonNull(group, "group").name(), workers, options);
    this.store = Objects.requireNonNull(store, "store");
    this.group = LeaseSource.forConsumer(ConsumerGroup.class, group);
    this.handler = Objects.requireNonNull(handler, "handler");
  }

  /** Polls one message at a time, so that none waits behind a slow one. */
  @Override
  protected boolean processNext(boolean draining) {
    Deliveries next;
    try {
      next = retrying(() -> receiveBlocking(this::poll)).orElse(NONE);
    } catch (StoreException e) {
      skipUnreadable(e);
      return true;
    }
    if (!next.messages().isEmpty() || (unreadable.get() > 0 && hasRoom())) {
      unreadable.set(0);
    }
    if (next.lapsed() > 0) {
      handler.lapsed(next.lapsed());
    }
    next.messages().forEach(this::process);
    return next.lapsed() > 0 || !next.messages().isEmpty();
  }

  private Optional<Deliveries> poll(long timeoutMillis) {
    long limit = unreadable.get() > 0 ? SERIES_GAP_MILLIS : Long.MAX_VALUE;
    return Optional.of(group.poll(1, Math.min(timeoutMillis, limit)));
  }

  private boolean hasRoom() {
    GroupInfo now = group.info();
    return now.inFlight() < now.options().maxInFlight();
  }

  /** Unreadable messages stop the consumer only when they fill the group's in-flight limit. */
  private void skipUnreadable(StoreException damage) {
    if (damage.code() != Code.CORRUPT
        || unreadable.incrementAndGet() >= group.info().options().maxInFlight()) {
      throw damage;
    }
    handler.unreadable(damage);
  }

  @Override
  protected void transact(Consumer<StoreTransaction> work) {
    store.transact(transaction -> {
      work.accept(transaction);
      return null;
    });
  }

  @Override
  protected void acknowledge(Delivery delivery, StoreTransaction transaction) {
    transaction.acknowledge(delivery);
  }

  @Override
  protected Settlement handle(Delivery delivery, StoreTransaction transaction) {
    return handler.handle(delivery, transaction);
  }

  @Override
  protected Runnable failed(Delivery delivery, RuntimeException cause) {
    Settlement settlement = handler.failed(delivery, cause);
    return () -> settle(delivery, settlement);
  }

  /** A message that the dead-letter topic refuses stays in the group and is retried. */
  @Override
  protected void settle(Delivery delivery, Settlement settlement) {
    Settlement effective =
        settlement.kind() == Settlement.Kind.RETRY ? slowedDown(delivery, settlement) : settlement;
    try {
      retrying(() -> effective.settle(group, delivery));
    } catch (StoreException e) {
      if (settlement.kind() != Settlement.Kind.REJECT || e.category() != Category.REFUSED) {
        throw e;
      }
      ConsumerLog.warn(
          "Group %s cannot dead-letter message %d of topic %s and will redeliver it. %s"
              .formatted(group.name(), delivery.position(), delivery.topic(), e.getMessage()));
      settle(delivery, Settlement.RETRY);
    }
  }

  /** Keeps a message that always fails from occupying a core and filling the log. */
  private Settlement slowedDown(Delivery delivery, Settlement retry) {
    GroupOptions options = group.info().options();
    if (options.maxDeliveries() > 0) {
      return attempt(delivery) > options.maxDeliveries() // the group could not give up on it
          ? Settlement.retryAfterMillis(options.ackDeadlineMillis())
          : retry;
    }
    int attempt = delivery.deliveries() - IMMEDIATE_DELIVERIES + 1;
    return attempt > 0 && options.backoffMillis().isEmpty() && retry.delayMillis().isEmpty()
        ? Settlement.retryAfterMillis(WorkQueueOptions.DEFAULT.backoffMillis(attempt))
        : retry;
  }

  private int attempt(Delivery delivery) {
    return group instanceof TrackedGroup tracked
        ? tracked.attempt(delivery)
        : delivery.deliveries();
  }

  @Override
  protected TrackedDelivery tracker(Delivery delivery) {
    return group instanceof TrackedGroup tracked ? tracked.track(delivery) : null;
  }

  @Override
  protected Object position(Delivery delivery) {
    return delivery.position();
  }

  @Override
  protected long leaseMillis() {
    return group.info().options().ackDeadlineMillis();
  }

  @Override
  protected void extend(List<Delivery> deliveries) {
    group.extendAll(deliveries, leaseMillis());
  }

  @Override
  protected int attemptNumber(Delivery delivery) {
    return delivery.deliveries();
  }

  /** A released delivery counts, so the group would give up on a message after its last one. */
  @Override
  protected boolean survivesRelease(Delivery delivery) {
    try {
      GroupOptions options = group.info().options();
      return options.deadLetterTopic().isEmpty() || attempt(delivery) < options.maxDeliveries();
    } catch (StoreException gone) {
      return true; // the handler can no longer commit
    }
  }

  @Override
  protected void release(Delivery delivery) {
    group.retry(delivery, 0);
  }

  @Override
  protected void giveBack(Delivery delivery, Throwable cause) {
    release(delivery);
  }

  @Override
  protected void ended(Throwable reason) {
    handler.ended(reason);
  }
}
