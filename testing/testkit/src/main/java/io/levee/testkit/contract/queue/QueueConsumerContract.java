package io.levee.testkit.contract.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.ConsumerOptions;
import io.levee.store.Content;
import io.levee.store.ContentWriter;
import io.levee.store.DeadLetter;
import io.levee.store.Destination;
import io.levee.store.DiskHolder;
import io.levee.store.Message;
import io.levee.store.QueueConsumer;
import io.levee.store.QueueDelivery;
import io.levee.store.QueueHandler;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import io.levee.store.StoreTransaction;
import io.levee.store.WorkQueue;
import io.levee.store.topic.Settlement;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A handler that consumes a queue on several threads. */
public abstract class QueueConsumerContract extends WorkQueueContractCase {

  private final List<QueueConsumer> consumers = new ArrayList<>();
  private final List<Throwable> failures = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Throwable> ended = new CompletableFuture<>();

  @AfterEach
  void closeConsumers() {
    consumers.forEach(QueueConsumer::close);
  }

  /** Starts a consumer that records its failures and its end. */
  private QueueConsumer start(int workers, QueueHandler handler) {
    return start(workers, ConsumerOptions.DEFAULT, handler);
  }

  private QueueConsumer start(int workers, ConsumerOptions options, QueueHandler handler) {
    QueueHandler recording =
        new QueueHandler() {
          @Override
          public Settlement handle(QueueDelivery delivery, StoreTransaction transaction)
              throws Exception {
            return handler.handle(delivery, transaction);
          }

          @Override
          public Settlement failed(QueueDelivery delivery, Throwable cause) {
            failures.add(cause);
            return Settlement.RETRY;
          }

          @Override
          public void ended(Destination destination, Throwable reason) {
            ended.complete(reason);
          }
        };
    consumers.add(QueueConsumer.start(store, queue, workers, options, recording));
    return consumers.getLast();
  }

  private static Settlement bill(QueueDelivery delivery, StoreTransaction transaction) {
    transaction.enqueue(BILLS, message(text(delivery)));
    return Settlement.ACKNOWLEDGE;
  }

  @Test
  void theResultOfTheHandlerSettlesTheMessage() {
    putAll(ORDERS, "good", "retry", "later", "reject");

    start(
            2,
            (delivery, tx) -> {
              bill(delivery, tx);
              return switch (text(delivery)) {
                case "retry" -> Settlement.RETRY;
                case "later" -> Settlement.retryAfterMillis(300);
                case "reject" -> Settlement.REJECT;
                default -> Settlement.ACKNOWLEDGE;
              };
            })
        .drain();

    assertThat(bodies(BILLS)).containsExactly("good");
    assertThat(bodies(DEAD)).containsExactly("reject");
    assertThat(text(receiveAfter(100))).isEqualTo("retry");
    assertThat(receiveAfter(200).attempt()).isEqualTo(2);
    assertThat(failures).isEmpty();
  }

  @Test
  void anExceptionDiscardsTheWritesAndBecomesTheReasonOfTheDeadLetter() {
    queue = store.workQueue(ORDERS, THREE_ATTEMPTS.backingOff(List.of(0L, 0L, 1L)));
    put(ORDERS, "a");

    start(
            4,
            (delivery, tx) -> {
              bill(delivery, tx);
              throw new IOException("no mail server", new IllegalStateException("refused"));
            })
        .drain();

    assertThat(failures).hasSize(3).allMatch(IOException.class::isInstance);
    assertThat(bodies(BILLS)).isEmpty();
    assertThat(deadLetters())
        .extracting(DeadLetter::reason)
        .containsExactly(
            "java.io.IOException: no mail server;"
                + " caused by java.lang.IllegalStateException: refused");
  }

  @Test
  void aRefusedCommitANullResultAndAnErrorAreFailedAttempts() {
    putAll(ORDERS, "refused", "null", "error", "good");

    start(
            1,
            (delivery, tx) -> {
              switch (text(delivery)) {
                case "refused" -> tx.enqueue(Destination.queue("missing"), message("x"));
                case "error" -> throw new AssertionError("bug");
                default -> Thread.currentThread().interrupt();
              }
              return text(delivery).equals("null") ? null : bill(delivery, tx);
            })
        .drain();

    assertThat(failures)
        .extracting(failure -> failure.getClass().getSimpleName())
        .containsExactly("StoreException", "NullPointerException", "AssertionError");
    assertThat(bodies(BILLS)).containsExactly("good");
    assertThat(ended).isNotDone();
  }

  @Test
  void conflictingHandlersHaveEachEffectOnceAndNoFailure() {
    Bytes key = Bytes.utf8("sum");
    store.collections().declare("totals");
    commit(tx -> IntStream.rangeClosed(1, 60).forEach(i -> tx.enqueue(ORDERS, message("" + i))));

    start(
            4,
            (delivery, tx) -> {
              int sum = Integer.parseInt(tx.get("totals", key).map(Bytes::toUtf8).orElse("0"));
              tx.put("totals", key, Bytes.utf8("" + (sum + Integer.parseInt(text(delivery)))));
              return Settlement.ACKNOWLEDGE;
            })
        .drain();

    assertThat(store.collections().get("totals", key)).contains(Bytes.utf8("1830"));
    assertThat(failures).isEmpty();
  }

  @Test
  void aHandlerThatOutlivesItsLeaseHasNoEffect() {
    put(ORDERS, "a");

    start(
            1,
            (delivery, tx) -> {
              receiveAfter(LEASE_MILLIS);
              return bill(delivery, tx);
            })
        .drain();

    assertThat(failures)
        .singleElement()
        .matches(failure -> ((StoreException) failure).code() == Code.DELIVERY_LAPSED);
    assertThat(bodies(BILLS)).isEmpty();
    assertThat(bodies(ORDERS)).containsExactly("a");
  }

  @Test
  void aMessageThatIsRemovedBeforeItsHandlerBeginsIsNoFailure() {
    putAll(ORDERS, "removed", "next");
    queue.retry(queue.receive(0).orElseThrow(), "so that its next start is stored", 0);
    WorkQueue real = queue;
    queue =
        (WorkQueue)
            Proxy.newProxyInstance(
                WorkQueue.class.getClassLoader(),
                new Class<?>[] {WorkQueue.class},
                (self, method, arguments) -> {
                  Object result = method.invoke(real, arguments);
                  if (result instanceof Optional<?> received
                      && received.orElse(null) instanceof QueueDelivery delivery
                      && text(delivery).equals("removed")) {
                    commit(tx -> tx.acknowledge(delivery.position()));
                  }
                  return result;
                });

    start(1, QueueConsumerContract::bill).drain();

    assertThat(failures).isEmpty();
    assertThat(bodies(BILLS)).containsExactly("next");
    assertThat(bodies(ORDERS)).isEmpty();
  }

  @Test
  void closeWaitsForARunningHandlerAndDoesNotInterruptIt() throws InterruptedException {
    CountDownLatch handling = new CountDownLatch(1);
    CountDownLatch proceed = new CountDownLatch(1);
    QueueConsumer consumer =
        start(
            3,
            (delivery, tx) -> {
              handling.countDown();
              proceed.await();
              return bill(delivery, tx);
            });
    put(ORDERS, "a");
    handling.await();

    Thread closing = Thread.ofPlatform().start(consumer::close);
    eventually()
        .until(() -> !consumer.isRunning() && closing.getState() == Thread.State.TIMED_WAITING);
    proceed.countDown();
    closing.join();
    put(ORDERS, "after the close");

    assertThat(bodies(BILLS)).containsExactly("a");
    assertThat(receiveAll()).containsExactly("after the close");
    assertThat(failures).isEmpty();
    assertThat(ended).isNotDone();
  }

  @Test
  void aRunningHandlerKeepsItsLease() throws InterruptedException {
    queue = store.workQueue(ORDERS, THREE_ATTEMPTS.withLeaseMillis(40));
    AtomicInteger renewals = new AtomicInteger();
    WorkQueue plain = queue;
    queue = observed(plain, "extend", result -> renewals.incrementAndGet());
    CountDownLatch proceed = new CountDownLatch(1);
    put(ORDERS, "slow");
    start(
        1,
        (delivery, tx) -> {
          proceed.await();
          return bill(delivery, tx);
        });

    try {
      for (int step = 0; step < 5; step++) {
        int before = renewals.get();
        eventually().until(() -> renewals.get() > before + 1);
        advance(39);
        assertThat(plain.receive(0)).isEmpty();
      }
    } finally {
      proceed.countDown();
    }

    eventually().until(() -> bodies(BILLS).equals(List.of("slow")));
    assertThat(failures).isEmpty();
  }

  /** Returns the live set of the workers that have found the queue empty in a drain. */
  private Set<Thread> trackIdleWorkers() {
    Set<Thread> idle = ConcurrentHashMap.newKeySet();
    queue =
        observed(
            queue,
            "receive",
            result -> {
              if (((Optional<?>) result).isEmpty()) {
                idle.add(Thread.currentThread());
              }
            });
    return idle;
  }

  /** Returns a queue that passes each result of the named method to {@code observer}. */
  private static WorkQueue observed(WorkQueue plain, String name, Consumer<Object> observer) {
    return (WorkQueue)
        Proxy.newProxyInstance(
            WorkQueue.class.getClassLoader(),
            new Class<?>[] {WorkQueue.class},
            (proxy, method, arguments) -> {
              try {
                Object result = method.invoke(plain, arguments);
                if (method.getName().equals(name)) {
                  observer.accept(result);
                }
                return result;
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  @Test
  void aMessageWhoseLeaseLapsesAnywayDoesNotOccupyASecondWorker() throws InterruptedException {
    CountDownLatch handling = new CountDownLatch(1);
    CountDownLatch proceed = new CountDownLatch(1);
    List<Integer> attempts = new CopyOnWriteArrayList<>();
    put(ORDERS, "slow");
    start(
        2,
        (delivery, tx) -> {
          if (text(delivery).equals("slow")) {
            attempts.add(delivery.attempt());
            handling.countDown();
            proceed.await();
          }
          return bill(delivery, tx);
        });
    handling.await();

    try {
      advance(LEASE_MILLIS);
      put(ORDERS, "quick");
      eventually().until(() -> bodies(BILLS).equals(List.of("quick")));
      assertThat(attempts).containsExactly(1);
    } finally {
      proceed.countDown();
    }

    eventually().until(() -> bodies(BILLS).equals(List.of("quick", "slow")));
    assertThat(attempts).containsExactly(1, 2);
  }

  @Test
  void aHandlerThatRunsTooLongIsInterruptedAndFailsEvenIfItAcknowledges() {
    queue = store.workQueue(ORDERS, RETRYING.deadLetteringTo(DEAD.name(), 1));
    putAll(ORDERS, "throws", "acknowledges");

    start(
            1,
            ConsumerOptions.DEFAULT.withMaxRunMillis(50),
            (delivery, tx) -> {
              try {
                new CountDownLatch(1).await();
              } catch (InterruptedException e) {
                if (text(delivery).equals("throws")) {
                  throw e;
                }
              }
              return bill(delivery, tx);
            })
        .drain();

    assertThat(failures).hasSize(2).allMatch(TimeoutException.class::isInstance);
    assertThat(bodies(BILLS)).isEmpty();
    assertThat(deadLetters())
        .hasSize(2)
        .allMatch(letter -> letter.reason().contains("The handler ran for over 50 ms"));
  }

  @Test
  void aFailedAttemptFreesTheBodiesThatItStreamedAndNoOthers() {
    queue = store.workQueue(ORDERS, THREE_ATTEMPTS.backingOff(List.of(0L, 0L, 1L)));
    Content earlier = store.writeContents(List.of(Bytes.utf8("earlier"))).get(0);
    put(ORDERS, "a");

    start(
            1,
            (delivery, tx) -> {
              tx.enqueue(BILLS, Message.of(Bytes.EMPTY, earlier));
              Content own =
                  store.transact(inner -> store.writeContents(List.of(Bytes.utf8("own"))).get(0));
              tx.enqueue(BILLS, Message.of(Bytes.EMPTY, own));
              if (delivery.attempt() == 3) {
                return Settlement.ACKNOWLEDGE;
              }
              ContentWriter neverEnqueued = store.newContent();
              neverEnqueued.write(new byte[100], 0, 100);
              neverEnqueued.finish();
              ContentWriter neverClosed = store.newContent();
              neverClosed.write(new byte[100], 0, 100);
              if (delivery.attempt() == 1) {
                throw new IOException("no mail server");
              }
              return Settlement.RETRY;
            })
        .drain();

    assertThat(bodies(BILLS)).containsExactly("earlier", "own");
    assertThat(store.diskUse(100).holders())
        .noneMatch(holder -> holder.kind() == DiskHolder.Kind.UNFINISHED_BODIES);
  }

  @Test
  void drainSharesTheJobsThatAJobEnqueuesBetweenThreadsFromTheFactory() {
    List<Thread> threads = new CopyOnWriteArrayList<>();
    CountDownLatch together = new CountDownLatch(3);
    Set<Thread> idle = trackIdleWorkers();
    put(ORDERS, "split");

    start(
            3,
            ConsumerOptions.DEFAULT.withThreadFactory(work -> {
              Thread thread = new Thread(work);
              threads.add(thread);
              return thread;
            }),
            (delivery, tx) -> {
              assertThat(threads).contains(Thread.currentThread());
              if (text(delivery).equals("split")) {
                eventually().until(() -> idle.size() == 2);
                IntStream.range(0, 3).forEach(i -> tx.enqueue(ORDERS, message("part")));
                return Settlement.ACKNOWLEDGE;
              }
              together.countDown();
              assertThat(together.await(60, TimeUnit.SECONDS)).isTrue();
              return bill(delivery, tx);
            })
        .drain();

    assertThat(failures).isEmpty();
    assertThat(bodies(BILLS)).hasSize(3);
    assertThat(threads).hasSize(3).noneMatch(Thread::isAlive);
  }

  @Test
  void drainRunsTheJobsThatARunningJobWaitsFor() {
    Set<Thread> idle = trackIdleWorkers();
    put(ORDERS, "split");

    start(
            2,
            (delivery, tx) -> {
              if (text(delivery).equals("split")) {
                eventually().until(() -> idle.size() == 1);
                put(ORDERS, "part");
                eventually().until(() -> !bodies(BILLS).isEmpty());
              }
              return bill(delivery, tx);
            })
        .drain();

    assertThat(bodies(BILLS)).containsExactly("part", "split");
  }

  @Test
  void closeWithATimeoutInterruptsAHandlerAndCountsNoAttempt() throws InterruptedException {
    CountDownLatch handling = new CountDownLatch(1);
    put(ORDERS, "a");
    QueueConsumer consumer =
        start(
            1,
            (delivery, tx) -> {
              bill(delivery, tx);
              handling.countDown();
              new CountDownLatch(1).await();
              return Settlement.ACKNOWLEDGE;
            });
    handling.await();

    assertThat(consumer.close(Duration.ofMillis(10))).isFalse();

    assertThat(consumer.close(Duration.ofMinutes(1))).isTrue();
    assertThat(receive().attempt()).isEqualTo(1);
    assertThat(bodies(BILLS)).isEmpty();
    assertThat(failures).isEmpty();
  }

  @Test
  void removingTheQueueEndsTheConsumer() {
    QueueConsumer consumer = start(3, QueueConsumerContract::bill);

    store.remove(ORDERS);

    assertThat(((StoreException) resultOf(ended)).code()).isEqualTo(Code.UNKNOWN_DESTINATION);
    assertThat(consumer.isRunning()).isFalse();
  }

  @Test
  void closingTheStoreEndsTheConsumer() {
    start(3, QueueConsumerContract::bill);

    store.close();

    assertThat(((StoreException) resultOf(ended)).code()).isEqualTo(Code.STORE_CLOSED);
  }

  @Test
  void runningOutOfMemoryEndsTheConsumerAndCountsAsAnAttempt() {
    put(ORDERS, "a");

    start(
        3,
        (delivery, tx) -> {
          throw new OutOfMemoryError("simulated");
        });

    assertThat(resultOf(ended)).isInstanceOf(OutOfMemoryError.class);
    assertThat(receiveAfter(100).attempt()).isEqualTo(2);
  }

  @Test
  void aTemporaryRefusalIsNoFailedAttempt() {
    BranchId branch = new BranchId(1, Bytes.utf8("global"), Bytes.EMPTY);
    Bytes key = Bytes.utf8("key");
    store.collections().declare("totals");
    prepare(branch, tx -> tx.put("totals", key, Bytes.EMPTY));
    put(ORDERS, "a");
    AtomicInteger calls = new AtomicInteger();

    start(
        1,
        (delivery, tx) -> {
          if (calls.incrementAndGet() == 2) {
            store.dtx().rollback(branch);
          }
          tx.put("totals", key, Bytes.utf8("attempt " + delivery.attempt()));
          return Settlement.ACKNOWLEDGE;
        });

    eventually().until(() -> bodies(ORDERS).isEmpty());
    assertThat(store.collections().get("totals", key)).contains(Bytes.utf8("attempt 1"));
    assertThat(failures).isEmpty();
  }

  @Test
  void aConsumerNeedsAWorker() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> QueueConsumer.start(store, ORDERS, 0, QueueConsumerContract::bill));
  }
}
