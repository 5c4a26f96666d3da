package io.levee.store;

import static io.levee.store.worker.ConsumerLog.cut;
import static io.levee.store.worker.ConsumerLog.reason;

import io.levee.store.topic.Settlement;
import io.levee.store.worker.ConsumerLog;
import io.levee.store.worker.HandlerException;
import io.levee.store.worker.LeaseSource;
import io.levee.store.worker.ResourceUnavailableException;
import io.levee.store.worker.Transactor;
import io.levee.store.worker.UnknownOutcomeException;
import io.levee.store.worker.WorkerPool;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** The workers of a {@link QueueConsumer}. */
final class QueueWorkers extends WorkerPool<QueueDelivery> {

  /** Receives the messages with an unknown outcome if the queue has no dead-letter channel. */
  private static final String UNKNOWN_OUTCOME_CHANNEL = "xa-unknown";

  private final MessageStore store;
  private final Transactor transactor;
  private final WorkQueue queue;
  private final QueueHandler handler;
  private final Set<Object> withdrawing = ConcurrentHashMap.newKeySet(); // by position

  QueueWorkers(
      MessageStore store,
      WorkQueue queue,
      int workers,
      ConsumerOptions options,
      Transactor transactor,
      QueueHandler handler) {
    super(Objects.requireNonNull(queue, "queue").destination().toString(), workers, options);
    this.store = Objects.requireNonNull(store, "store");
    this.transactor = transactor;
    this.queue = LeaseSource.forConsumer(WorkQueue.class, queue);
    this.handler = Objects.requireNonNull(handler, "handler");
  }

  @Override
  protected boolean processNext(boolean draining) {
    Optional<QueueDelivery> next = retrying(() -> receiveBlocking(queue::receive));
    next.ifPresent(this::process);
    return next.isPresent();
  }

  @Override
  protected void transact(Consumer<StoreTransaction> work) {
    Attempts.repeatOnConflict(
        store,
        () -> {
          transactor.transact(work);
          return null;
        });
  }

  @Override
  protected void interruptedByClose(Thread worker) {
    transactor.interruptedByClose(worker);
  }

  @Override
  protected void acknowledge(QueueDelivery delivery, StoreTransaction transaction) {
    transaction.acknowledge(delivery);
  }

  @Override
  protected Settlement handle(QueueDelivery delivery, StoreTransaction transaction)
      throws Exception {
    return handler.handle(delivery, transaction);
  }

  @Override
  protected void settle(QueueDelivery delivery, Settlement settlement) {
    settle(delivery, settlement, "the handler returned " + settlement.kind());
  }

  @Override
  protected Runnable failed(QueueDelivery delivery, RuntimeException failure) {
    boolean unknown = failure instanceof UnknownOutcomeException;
    if (unknown) {
      withdraw(delivery, failure); // first, because the handler may throw
    }
    Throwable cause = failure instanceof HandlerException ? failure.getCause() : failure;
    Settlement settlement =
        Objects.requireNonNull(
            handler.failed(delivery, cause), "failed() returned null. Return a Settlement.");
    return unknown ? () -> {} : () -> settle(delivery, settlement, reason(cause));
  }

  /** Dead-letters the message, unless the store's part of the transaction has committed. */
  private void withdraw(QueueDelivery delivery, RuntimeException failure) {
    ConsumerLog.error(
        "Message %s of %s is not retried. %s"
            .formatted(delivery.position(), delivery.queue(), failure.getMessage()),
        failure);
    String channel = queue.options().deadLetterChannel().orElse(UNKNOWN_OUTCOME_CHANNEL);
    WorkQueueOptions options = queue.options().deadLetteringTo(channel, 1);
    withdrawing.add(position(delivery));
    try {
      retrying(() ->
          store.workQueue(queue.destination(), options).reject(delivery, reason(failure))
              || deadLetterWithoutLease(delivery, channel, reason(failure)));
    } catch (StoreException e) {
      ConsumerLog.error(
          ("Cannot move message %s of %s to %s. It stays leased, but runs again once the store is"
                  + " reopened. Check the databases for its writes, and move or remove it first.")
              .formatted(delivery.position(), delivery.queue(), channel),
          e);
      if (e.category() == StoreException.Category.RETRY) {
        keepLeased(delivery); // now, because giveBack waits for the other workers
      }
      throw e;
    }
    withdrawing.remove(position(delivery));
  }

  /**
   * Moves a message that another worker has taken over. That ends the new lease, so a run that has
   * already begun cannot commit. Returns false if the message is gone, or a branch holds it.
   */
  private boolean deadLetterWithoutLease(QueueDelivery delivery, String channel, String reason) {
    if (store.read(delivery.position()).isEmpty()) {
      return false;
    }
    Destination target = Destination.deadLetterChannel(channel);
    if (store.find(target).isEmpty()) {
      store.declare(target);
    }
    StoreTransaction move = store.begin();
    move.deadLetter(delivery.position(), channel, cut(reason));
    try {
      return move.commit().appliedCount() > 0;
    } catch (StoreException e) {
      if (e.code() != StoreException.Code.MESSAGE_HELD) {
        throw e;
      }
      return false;
    }
  }

  private void keepLeased(QueueDelivery delivery) {
    queue.extend(delivery, Long.MAX_VALUE);
  }

  private void settle(QueueDelivery delivery, Settlement settlement, String reason) {
    retrying(() ->
        switch (settlement.kind()) {
          case ACKNOWLEDGE -> queue.acknowledge(delivery);
          case REJECT -> queue.reject(delivery, reason);
          case RETRY ->
              settlement.delayMillis().isPresent()
                  ? queue.retry(delivery, reason, settlement.delayMillis().getAsLong())
                  : queue.retry(delivery, reason);
        });
  }

  @Override
  protected Object position(QueueDelivery delivery) {
    return delivery.position();
  }

  @Override
  protected long leaseMillis() {
    return queue.options().leaseMillis();
  }

  @Override
  protected void extend(List<QueueDelivery> deliveries) {
    deliveries.forEach(delivery -> queue.extend(delivery, leaseMillis()));
  }

  @Override
  protected int attemptNumber(QueueDelivery delivery) {
    return delivery.attempt();
  }

  @Override
  protected boolean survivesRelease(QueueDelivery delivery) {
    return true;
  }

  @Override
  protected void release(QueueDelivery delivery) {
    queue.release(delivery, 0);
  }

  /** Trouble in a resource is not the message's fault, but running out of memory may be. */
  @Override
  protected void giveBack(QueueDelivery delivery, Throwable cause) {
    if (withdrawing.contains(position(delivery))) {
      keepLeased(delivery);
    } else if (cause instanceof StoreException || cause instanceof ResourceUnavailableException) {
      release(delivery);
    } else {
      queue.retry(delivery, reason(cause));
    }
  }

  @Override
  protected void ended(Throwable reason) {
    handler.ended(queue.destination(), reason);
  }
}
