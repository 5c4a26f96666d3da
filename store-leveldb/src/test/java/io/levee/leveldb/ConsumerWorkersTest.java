package io.levee.leveldb;

import static io.levee.testkit.contract.Commits.put;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.store.Bytes;
import io.levee.store.Content;
import io.levee.store.ContentWriter;
import io.levee.store.Destination;
import io.levee.store.DiskHolder;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.PageRequest;
import io.levee.store.QueueConsumer;
import io.levee.store.QueueDelivery;
import io.levee.store.QueueHandler;
import io.levee.store.StoreTransaction;
import io.levee.store.WorkQueue;
import io.levee.store.WorkQueueOptions;
import io.levee.store.topic.ConsumerGroup;
import io.levee.store.topic.GroupOptions;
import io.levee.store.topic.Settlement;
import io.levee.store.topic.Topic;
import io.levee.store.topic.TopicConsumer;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicOptions;
import io.levee.testkit.MemoryDisk;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The calls that workers make between jobs, and what a failed attempt leaves behind. */
@Timeout(120)
final class ConsumerWorkersTest {

  private static final Destination JOBS = Destination.queue("jobs");
  private static final Destination RESULTS = Destination.queue("results");

  @AutoClose
  private final MessageStore store = MemoryStores.open(new MemoryDisk(), StoreOptions.DEFAULT);

  @BeforeEach
  void sendAJob() {
    store.declare(JOBS);
    store.declare(RESULTS);
    put(store, JOBS, Message.of(Bytes.EMPTY, Bytes.EMPTY));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void idleTopicWorkersPollOncePerDelivery(boolean drain) throws InterruptedException {
    Topic topic = store.topics().create("events", TopicOptions.KEEP_ALL);
    BlockingQueue<Object> timeouts = new LinkedBlockingQueue<>();
    ConsumerGroup group =
        observed(
            ConsumerGroup.class,
            topic.createGroup("g", GroupOptions.withAckDeadlineMillis(3_600_000)),
            (method, arguments) -> {
              if (method.equals("poll")) {
                timeouts.add(arguments.get(1));
              }
            });
    List<Integer> deliveries = new CopyOnWriteArrayList<>();
    TopicConsumer consumer =
        TopicConsumer.start(
            store,
            group,
            3,
            (delivery, tx) -> {
              deliveries.add(delivery.deliveries());
              return delivery.deliveries() == 1
                  ? Settlement.retryAfterMillis(250)
                  : Settlement.ACKNOWLEDGE;
            });

    topic.append(TopicMessage.of(Bytes.EMPTY));
    for (int poll = 0; poll < 3 + 2; poll++) {
      assertThat(timeouts.take()).isEqualTo(Long.MAX_VALUE);
    }
    assertThat(deliveries).containsExactly(1, 2);
    if (drain) {
      consumer.drain();
      assertThat(timeouts).containsOnly(0L);
    } else {
      consumer.close();
      assertThat(timeouts).isEmpty();
    }
    assertThat(group.info().inFlight()).isZero();
  }

  @Test
  void theLeaseIsRenewedWhileFailedRuns() {
    Semaphore renewals = new Semaphore(0);
    WorkQueue queue =
        observed(
            WorkQueue.class,
            store.workQueue(JOBS, WorkQueueOptions.DEFAULT.withLeaseMillis(40)),
            (method, arguments) -> renewals.release(method.equals("extend") ? 1 : 0));
    List<Boolean> renewed = new CopyOnWriteArrayList<>();
    QueueHandler handler =
        new QueueHandler() {
          @Override
          public Settlement handle(QueueDelivery job, StoreTransaction tx) {
            throw new IllegalStateException("planned");
          }

          @Override
          public Settlement failed(QueueDelivery job, Throwable cause) {
            renewals.drainPermits();
            try {
              renewed.add(renewals.tryAcquire(3, 60, SECONDS));
            } catch (InterruptedException e) {
              throw new IllegalStateException(e);
            }
            return Settlement.ACKNOWLEDGE;
          }
        };

    QueueConsumer.start(store, queue, 1, handler).drain();

    assertThat(renewed).containsExactly(true);
  }

  @Test
  void aFailedAttemptFreesTheBodiesThatItPassedFromOtherThreads() {
    drain(
        store,
        (job, tx) -> {
          tx.enqueue(RESULTS, Message.of(Bytes.EMPTY, onAnotherThread(() -> stream(store))));
          Content written =
              onAnotherThread(() -> store.writeContents(List.of(Bytes.utf8("b"))).get(0));
          tx.enqueue(RESULTS, Message.of(Bytes.EMPTY, written));
          return Settlement.RETRY;
        });

    assertNoBodyIsLeft();
  }

  @Test
  void aFailedAttemptFreesTheBodiesOfAWrappedStore() {
    MessageStore wrapper = observed(MessageStore.class, store, (method, arguments) -> {});

    drain(
        wrapper,
        (job, tx) -> {
          stream(wrapper);
          tx.enqueue(RESULTS, Message.of(Bytes.EMPTY, onAnotherThread(() -> stream(wrapper))));
          return Settlement.RETRY;
        });

    assertNoBodyIsLeft();
  }

  @Test
  void aFailedAttemptKeepsOlderBodiesAndThoseOfOthers() {
    ContentWriter begunEarlier = store.newContent();
    List<Content> kept = new CopyOnWriteArrayList<>(List.of(stream(store)));

    drain(
        store,
        (job, tx) -> {
          kept.add(onAnotherThread(begunEarlier::finish));
          kept.forEach(body -> tx.enqueue(RESULTS, Message.of(Bytes.EMPTY, body)));
          kept.add(onAnotherThread(() -> stream(store)));
          return Settlement.RETRY;
        });

    StoreTransaction send = store.begin();
    kept.forEach(body -> send.enqueue(RESULTS, Message.of(Bytes.EMPTY, body)));
    send.commit();
    assertThat(store.find(RESULTS).orElseThrow().messageCount()).isEqualTo(3);
  }

  private static void drain(MessageStore store, QueueHandler handler) {
    WorkQueueOptions oneAttempt = WorkQueueOptions.DEFAULT.deadLetteringTo("failed", 1);
    QueueConsumer.start(store, store.workQueue(JOBS, oneAttempt), 1, handler).drain();
    assertThat(store.browse(JOBS, PageRequest.first(1)).items()).isEmpty();
    assertThat(store.deadLetters().list("failed", 0, 1).items().get(0).reason())
        .isEqualTo("the handler returned RETRY");
  }

  private void assertNoBodyIsLeft() {
    assertThat(store.diskUse(100).holders())
        .noneMatch(holder -> holder.kind() == DiskHolder.Kind.UNFINISHED_BODIES);
  }

  private static Content stream(MessageStore store) {
    try (ContentWriter writer = store.newContent()) {
      writer.write(new byte[100], 0, 100);
      return writer.finish();
    }
  }

  private static Content onAnotherThread(Supplier<Content> body) {
    return CompletableFuture.supplyAsync(body, task -> new Thread(task).start()).join();
  }

  private static <T> T observed(Class<T> type, T target, BiConsumer<String, List<Object>> calls) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> {
              calls.accept(method.getName(), arguments == null ? List.of() : List.of(arguments));
              try {
                return method.invoke(target, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            }));
  }
}
