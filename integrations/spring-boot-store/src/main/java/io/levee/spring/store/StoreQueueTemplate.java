package io.levee.spring.store;

import io.levee.narayana.Narayana;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.StoreTransaction;
import jakarta.transaction.Status;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Consumer;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Enqueues in the store's branch of the thread's XA transaction, or in a transaction of its own.
 */
final class StoreQueueTemplate implements QueueTemplate {

  /** Spring calls a transaction active during afterCommit, which would look like a foreign one. */
  private final TransactionSynchronization ownTransaction = new TransactionSynchronization() {};

  private final MessageStore store;
  private final Narayana narayana;
  private final PayloadConverter converter;

  StoreQueueTemplate(
      MessageStore store,
      Narayana narayana,
      JtaTransactionManager manager,
      PayloadConverter converter) {
    this.store = store;
    this.narayana = narayana;
    this.converter = converter;
    manager.addListener(
        new TransactionExecutionListener() {
          @Override
          public void afterBegin(TransactionExecution transaction, Throwable failure) {
            if (failure == null && TransactionSynchronizationManager.isSynchronizationActive()) {
              TransactionSynchronizationManager.registerSynchronization(ownTransaction);
            }
          }
        });
  }

  /** Keeps the options of a queue that the application has declared. */
  static Destination declare(MessageStore store, String name) {
    Destination queue = Destination.queue(name);
    if (store.find(queue).isEmpty()) {
      store.declare(queue);
    }
    return queue;
  }

  @Override
  public void enqueue(String queue, Object payload) {
    Message message = message(queue, payload);
    write(queue, tx -> tx.enqueue(declare(store, queue), message));
  }

  @Override
  public void enqueueAfter(String queue, Object payload, Duration delay) {
    Message message = message(queue, payload);
    write(queue, tx -> tx.enqueueAfter(declare(store, queue), message, delay.toMillis()));
  }

  @Override
  public void enqueueAt(String queue, Object payload, Instant time) {
    Message message = message(queue, payload);
    long millis = time.plusNanos(999_999).toEpochMilli(); // never early
    write(queue, tx -> tx.enqueueAt(declare(store, queue), message, millis));
  }

  private Message message(String queue, Object payload) {
    if (payload == null) {
      throw new IllegalArgumentException(
          "The payload for queue '%s' must not be null.".formatted(queue));
    }
    try {
      return Message.of(Bytes.EMPTY, Bytes.copyOf(converter.write(payload)));
    } catch (IOException | RuntimeException e) {
      throw new IllegalArgumentException(
          "Cannot write a %s to queue '%s': %s"
              .formatted(payload.getClass().getName(), queue, e.getMessage()),
          e);
    }
  }

  private void write(String queue, Consumer<StoreTransaction> operation) {
    int status = XaTransactionManager.status(narayana);
    if (status != Status.STATUS_NO_TRANSACTION && status != Status.STATUS_COMMITTED) {
      if (TransactionSynchronizationManager.isCurrentTransactionReadOnly()) {
        throw refusal(queue, "is read-only. Remove readOnly, or enqueue with REQUIRES_NEW.");
      }
      operation.accept(narayana.transaction(store));
    } else if (isInForeignTransaction()) {
      throw refusal(
          queue,
          "belongs to another transaction manager, so the job would not commit with it."
              + " Use Levee's manager, or enqueue in a @TransactionalEventListener.");
    } else {
      StoreTransaction own = store.begin();
      operation.accept(own);
      own.commit();
    }
  }

  private boolean isInForeignTransaction() {
    return TransactionSynchronizationManager.isActualTransactionActive()
        && TransactionSynchronizationManager.isSynchronizationActive()
        && !TransactionSynchronizationManager.getSynchronizations().contains(ownTransaction);
  }

  private static IllegalTransactionStateException refusal(String queue, String reason) {
    return new IllegalTransactionStateException(
        "Cannot enqueue to '%s': the current transaction %s".formatted(queue, reason));
  }
}
