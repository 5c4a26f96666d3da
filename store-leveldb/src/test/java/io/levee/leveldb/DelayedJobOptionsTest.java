package io.levee.leveldb;

import static io.levee.testkit.contract.StoreContractCase.ORDERS;
import static io.levee.testkit.contract.StoreContractCase.eventually;
import static io.levee.testkit.contract.StoreContractCase.message;
import static io.levee.testkit.contract.StoreContractCase.refusal;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.store.MessageIdentity;
import io.levee.store.MessageStore;
import io.levee.store.QueueDelivery;
import io.levee.store.Receipt;
import io.levee.store.StoreException.Code;
import io.levee.store.StoreTransaction;
import io.levee.store.WorkQueue;
import io.levee.testkit.ManualClock;
import io.levee.testkit.MemoryDisk;
import io.levee.testkit.MemoryEngine;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Delayed jobs under options that the contract's fixtures do not have. */
class DelayedJobOptionsTest {

  private static final StoreOptions NO_HOUSEKEEPER =
      StoreOptions.DEFAULT.withDiskReserveBytes(0).withHousekeepingIntervalMillis(0);

  private final MemoryDisk disk = new MemoryDisk();

  @Test
  void belowTheReserveNoJobIsAcceptedButStoredOnesCanBeCancelledRetriedAndConsumed() {
    ManualClock clock = new ManualClock(Instant.parse("2026-03-01T12:00:00Z"));
    MessageIdentity identity = MessageIdentity.of("p", 1);
    try (MessageStore store = open(NO_HOUSEKEEPER.withClock(clock).withDiskReserveBytes(1 << 20))) {
      WorkQueue queue = store.workQueue(ORDERS);
      commit(store, tx -> tx.enqueueAfter(ORDERS, message("cancelled").withIdentity(identity), 10));
      commit(store, tx -> tx.enqueueAfter(ORDERS, message("kept"), 10));
      disk.setCapacityBytes(store.status().diskBytes() + (900 << 10));

      assertThat(refusal(() -> commit(store, tx -> tx.enqueueAfter(ORDERS, message("new"), 10))))
          .isEqualTo(Code.DISK_RESERVE);
      assertThat(commit(store, tx -> tx.cancelDelayed(ORDERS, identity)).appliedCount()).isOne();
      clock.advance(Duration.ofMillis(10));
      assertThat(queue.retry(queue.receive(0).orElseThrow(), "failed", 10)).isTrue();
      assertThat(queue.receive(0)).isEmpty();
      clock.advance(Duration.ofMillis(10));
      QueueDelivery kept = queue.receive(0).orElseThrow();
      assertThat(kept.readBody().toUtf8()).isEqualTo("kept");
      assertThat(queue.acknowledge(kept)).isTrue();
      assertThat(store.purge(ORDERS)).isZero();
    }
  }

  @Test
  void blockedReceiversWakeForJobsAndRetriesWithoutAHousekeeper() throws Exception {
    try (MessageStore store = open(NO_HOUSEKEEPER)) {
      WorkQueue queue = store.workQueue(ORDERS);
      commit(store, tx -> tx.enqueueAfter(ORDERS, message("in an hour"), 3_600_000));
      Future<QueueDelivery> first = blockedReceive(queue);
      Future<QueueDelivery> second = blockedReceive(queue);

      commit(store, tx -> tx.enqueueAfter(ORDERS, message("a"), 50));
      commit(store, tx -> tx.enqueueAfter(ORDERS, message("b"), 100));

      QueueDelivery failing = first.get(60, TimeUnit.SECONDS);
      assertThat(second.get(60, TimeUnit.SECONDS).position()).isNotEqualTo(failing.position());
      Future<QueueDelivery> third = blockedReceive(queue);
      queue.retry(failing, "failed", 50);
      assertThat(third.get(60, TimeUnit.SECONDS).position()).isEqualTo(failing.position());
    }
  }

  private MessageStore open(StoreOptions options) {
    MessageStore store = LevelDbMessageStore.open(MemoryEngine.open(disk), options);
    store.declare(ORDERS);
    return store;
  }

  private static Receipt commit(MessageStore store, Consumer<StoreTransaction> work) {
    StoreTransaction transaction = store.begin();
    work.accept(transaction);
    return transaction.commit();
  }

  private static Future<QueueDelivery> blockedReceive(WorkQueue queue) {
    FutureTask<QueueDelivery> result =
        new FutureTask<>(() -> queue.receive(Long.MAX_VALUE).orElseThrow());
    Thread receiver = new Thread(result);
    receiver.setDaemon(true);
    receiver.start();
    eventually().until(() -> receiver.getState() == Thread.State.TIMED_WAITING);
    return result;
  }
}
