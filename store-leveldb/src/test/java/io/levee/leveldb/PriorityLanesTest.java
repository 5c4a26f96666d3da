package io.levee.leveldb;

import static io.levee.leveldb.MemoryStores.assertSound;
import static io.levee.store.PriorityLanes.HIGH;
import static io.levee.store.PriorityLanes.LOW;
import static io.levee.testkit.contract.Commits.commit;
import static io.levee.testkit.contract.StoreContractCase.ORDERS;
import static io.levee.testkit.contract.StoreContractCase.message;
import static io.levee.testkit.contract.StoreContractCase.refusal;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.DestinationOptions;
import io.levee.store.MessageStore;
import io.levee.store.QueueConsumer;
import io.levee.store.QueueDelivery;
import io.levee.store.StoreException.Code;
import io.levee.store.StoreTransaction;
import io.levee.store.WorkQueue;
import io.levee.store.topic.Settlement;
import io.levee.testkit.ManualClock;
import io.levee.testkit.MemoryDisk;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A queue that gets its priority lanes while it is in use. */
class PriorityLanesTest {

  private final MemoryDisk disk = new MemoryDisk();
  private final ManualClock clock = new ManualClock(Instant.parse("2026-03-01T12:00:00Z"));

  @Test
  void leasesRetriesDelayedJobsAndBranchesCarryOn() {
    BranchId branch = new BranchId(7, Bytes.utf8("g"), Bytes.utf8("b"));
    session(store -> {
      store.declare(ORDERS);
      List.of("retried", "leased", "waiting").forEach(body -> send(store, body, 0));
      commit(store, tx -> tx.enqueueAfter(ORDERS, message("delayed"), 1_000));
      StoreTransaction prepared = store.begin();
      prepared.enqueue(ORDERS, message("prepared"));
      store.dtx().prepare(branch, prepared);
      WorkQueue queue = store.workQueue(ORDERS);
      queue.retry(queue.receive(0).orElseThrow(), "busy", 1_000);
      QueueDelivery leased = queue.receive(0).orElseThrow();

      store.addPriorityLanes(ORDERS);
      send(store, "low", LOW);
      send(store, "high", HIGH);
      commit(store, tx -> tx.enqueueAfter(ORDERS, message("late high").inLane(HIGH), 1_000));
      store.dtx().commit(branch);
      clock.advance(Duration.ofSeconds(1));

      assertThat(queue.acknowledge(leased)).isTrue();
      assertThat(drain(queue))
          .containsExactly("high", "late high", "retried", "waiting", "prepared", "delayed", "low");
    });
  }

  @Test
  void theOrderSurvivesARestartAndTheFirstDeclarationStillWorks() {
    DestinationOptions options = DestinationOptions.DEFAULT.keepingExpired();
    List<String> normal = IntStream.range(0, 300).mapToObj(i -> "normal " + i).toList();
    session(store -> {
      store.declare(ORDERS, options);
      normal.forEach(body -> send(store, body, 0));
      store.addPriorityLanes(ORDERS);
      store.addPriorityLanes(ORDERS);
      send(store, "low", LOW);
      send(store, "high", HIGH);
    });
    session(store -> {
      assertThat(store.declare(ORDERS, options).messageCount()).isEqualTo(302);
      assertThat(refusal(() -> store.declare(ORDERS))).isEqualTo(Code.OPTIONS_DIFFER);
      List<String> served = drain(store.workQueue(ORDERS));
      assertThat(served).startsWith("high").containsSequence(normal).endsWith("low");
    });
  }

  @Test
  void aConsumerThatAlreadyWaitsGetsTheFirstJobOfANewLane() {
    session(store -> {
      store.declare(ORDERS);
      CompletableFuture<String> first = new CompletableFuture<>();
      CompletableFuture<String> second = new CompletableFuture<>();
      QueueConsumer consumer =
          QueueConsumer.start(
              store,
              ORDERS,
              1,
              (job, tx) -> {
                (first.isDone() ? second : first).complete(job.readBody().toUtf8());
                return Settlement.ACKNOWLEDGE;
              });
      try (consumer) {
        send(store, "normal", 0);
        first.orTimeout(1, TimeUnit.MINUTES).join();
        store.addPriorityLanes(ORDERS);
        send(store, "low", LOW);
        assertThat(second.orTimeout(1, TimeUnit.MINUTES).join()).isEqualTo("low");
      }
    });
  }

  @Test
  void aQueueThatIsDeclaredWithLanesKeepsItsOwnOrder() {
    session(store -> {
      store.declare(ORDERS);
      store.addPriorityLanes(ORDERS);
      store.remove(ORDERS);
      store.declare(ORDERS, DestinationOptions.DEFAULT.withLanes(3));

      store.addPriorityLanes(ORDERS);
      List.of(2, 1, 0).forEach(lane -> send(store, "lane " + lane, lane));

      assertThat(drain(store.workQueue(ORDERS))).containsExactly("lane 0", "lane 1", "lane 2");
      assertThat(refusal(() -> store.declare(ORDERS))).isEqualTo(Code.OPTIONS_DIFFER);
      assertThat(store.collections().list()).isEmpty();
    });
  }

  @Test
  void onlyADeclaredQueueGetsLanes() {
    Destination news = Destination.topic("news");
    session(store -> {
      store.declare(news);
      assertThat(refusal(() -> store.addPriorityLanes(news))).isEqualTo(Code.WRONG_KIND);
      assertThat(refusal(() -> store.addPriorityLanes(ORDERS))).isEqualTo(Code.UNKNOWN_DESTINATION);
    });
  }

  private static List<String> drain(WorkQueue queue) {
    List<String> bodies = new ArrayList<>();
    for (Optional<QueueDelivery> job = queue.receive(0); job.isPresent(); job = queue.receive(0)) {
      bodies.add(job.get().readBody().toUtf8());
      queue.acknowledge(job.get());
    }
    return bodies;
  }

  /** Every state that these tests leave must pass the check. */
  private void session(Consumer<MessageStore> work) {
    StoreOptions options = SmallStore.options(clock).withHousekeepingIntervalMillis(0);
    try (MessageStore store = MemoryStores.open(disk, options)) {
      work.accept(store);
    }
    assertSound(disk);
  }

  private static void send(MessageStore store, String body, int lane) {
    commit(store, tx -> tx.enqueue(ORDERS, message(body).inLane(lane)));
  }
}
