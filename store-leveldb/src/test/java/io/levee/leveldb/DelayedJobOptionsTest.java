package io.levee.leveldb;

import static io.levee.leveldb.MemoryStores.NO_UPKEEP;
import static io.levee.testkit.contract.Commits.commit;
import static io.levee.testkit.contract.StoreContractCase.ORDERS;
import static io.levee.testkit.contract.StoreContractCase.blocked;
import static io.levee.testkit.contract.StoreContractCase.message;
import static io.levee.testkit.contract.StoreContractCase.refusal;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.store.MessageIdentity;
import io.levee.store.MessageStore;
import io.levee.store.QueueDelivery;
import io.levee.store.StoreException.Code;
import io.levee.store.WorkQueue;
import io.levee.testkit.ManualClock;
import io.levee.testkit.MemoryDisk;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Delayed jobs under options that the contract's fixtures do not have. */
class DelayedJobOptionsTest {

  private final MemoryDisk disk = new MemoryDisk();

  @Test
  void belowTheReserveNoJobIsAcceptedButStoredOnesCanBeCancelledRetriedAndConsumed() {
    ManualClock clock = new ManualClock(Instant.parse("2026-03-01T12:00:00Z"));
    MessageIdentity identity = MessageIdentity.of("p", 1);
    try (MessageStore store = open(NO_UPKEEP.withClock(clock).withDiskReserveBytes(1 << 20))) {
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
    try (MessageStore store = open(NO_UPKEEP)) {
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
    MessageStore store = MemoryStores.open(disk, options);
    store.declare(ORDERS);
    return store;
  }

  private static Future<QueueDelivery> blockedReceive(WorkQueue queue) {
    return blocked(() -> queue.receive(Long.MAX_VALUE).orElseThrow());
  }
}
