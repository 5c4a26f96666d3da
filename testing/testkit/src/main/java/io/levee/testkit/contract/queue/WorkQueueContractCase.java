package io.levee.testkit.contract.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.store.DeadLetter;
import io.levee.store.DestinationOptions;
import io.levee.store.QueueConsumer;
import io.levee.store.QueueDelivery;
import io.levee.store.QueueHandler;
import io.levee.store.WorkQueue;
import io.levee.store.WorkQueueOptions;
import io.levee.testkit.contract.StoreContractCase;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;

/** The queue, the options and the helpers that the work queue contracts share. */
abstract class WorkQueueContractCase extends StoreContractCase {

  static final long LEASE_MILLIS = 60_000;
  static final long FOREVER = Long.MAX_VALUE;
  static final WorkQueueOptions RETRYING =
      WorkQueueOptions.DEFAULT.withLeaseMillis(LEASE_MILLIS).backingOff(List.of(100L, 500L));
  static final WorkQueueOptions THREE_ATTEMPTS = RETRYING.deadLetteringTo(DEAD.name(), 3);

  WorkQueue queue;

  @BeforeEach
  void declareQueues() {
    store.declare(ORDERS, DestinationOptions.DEFAULT.withLanes(3));
    store.declare(BILLS);
    queue = store.workQueue(ORDERS, THREE_ATTEMPTS);
  }

  @Override
  public void reopen() {
    super.reopen();
    queue = store.workQueue(ORDERS, queue.options());
  }

  @Override
  public void reopenWithSystemClock() {
    super.reopenWithSystemClock();
    queue = store.workQueue(ORDERS, queue.options());
  }

  QueueConsumer consume(int workers, QueueHandler handler) {
    return QueueConsumer.start(store, queue, workers, handler);
  }

  QueueDelivery receive() {
    return queue.receive(0).orElseThrow();
  }

  /** Receives everything that is available, and returns the bodies. */
  List<String> receiveAll() {
    return Stream.generate(() -> queue.receive(0))
        .takeWhile(Optional::isPresent)
        .map(delivery -> text(delivery.orElseThrow()))
        .toList();
  }

  static String text(QueueDelivery delivery) {
    return delivery.readBody().toUtf8();
  }

  /** Asserts that a message becomes available after exactly that time, and receives it. */
  QueueDelivery receiveAfter(long millis) {
    advance(millis - 1);
    assertThat(queue.receive(0)).isEmpty();
    advance(1);
    return receive();
  }

  List<DeadLetter> deadLetters() {
    return store.deadLetters().list(DEAD.name(), 0, 100).items();
  }

  /** Starts a receive without a timeout on another thread, and returns once it is waiting. */
  CompletableFuture<QueueDelivery> blockedReceive() {
    CompletableFuture<QueueDelivery> result = new CompletableFuture<>();
    startBlocked(result);
    return result;
  }

  Thread startBlocked(CompletableFuture<QueueDelivery> result) {
    return startAndAwaitBlocked(() -> {
      try {
        result.complete(queue.receive(FOREVER).orElseThrow());
      } catch (RuntimeException e) {
        result.completeExceptionally(e);
      }
    });
  }

  static <T> T resultOf(CompletableFuture<T> future) {
    eventually().until(future::isDone);
    return future.join();
  }
}
