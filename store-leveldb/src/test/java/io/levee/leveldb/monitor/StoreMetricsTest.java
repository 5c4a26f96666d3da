package io.levee.leveldb.monitor;

import static io.levee.leveldb.MemoryStores.NO_UPKEEP;
import static io.levee.testkit.contract.Commits.commit;
import static io.levee.testkit.contract.Commits.prepare;
import static io.levee.testkit.contract.StoreContractCase.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.levee.engine.Engine;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.MemoryStores;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.leveldb.key.Keys;
import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.Destination;
import io.levee.store.DiskUse;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.Page;
import io.levee.store.PageRequest;
import io.levee.store.Position;
import io.levee.store.Receipt;
import io.levee.store.Stall;
import io.levee.store.Stall.Cause;
import io.levee.store.StoreException;
import io.levee.store.StoreMetrics;
import io.levee.store.StoreMetrics.StallTime;
import io.levee.store.StoreMetrics.Volume;
import io.levee.store.StoreTransaction;
import io.levee.store.StoredMessage;
import io.levee.testkit.MemoryDisk;
import io.levee.testkit.contract.Commits;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the store tells an operator of itself. */
class StoreMetricsTest {

  private static final Destination ORDERS = Destination.queue("orders");
  private static final Destination BILLS = Destination.queue("bills");

  /** Dead values wait for a compaction only in tables; a checkpoint frees those in the log. */
  private static final StoreOptions IN_TABLES = NO_UPKEEP.withLogValueBytes(1 << 20);

  private final MemoryDisk disk = new MemoryDisk();

  @TempDir private Path parent;

  private MessageStore open(StoreOptions options) {
    MessageStore store = MemoryStores.open(disk, options);
    store.declare(ORDERS);
    store.declare(BILLS);
    return store;
  }

  @Test
  void messagesAreCountedWhenTheyComeAndWhenTheyGo() {
    try (MessageStore store = open(NO_UPKEEP)) {
      Position first = put(store, ORDERS, 9);
      Position second = put(store, ORDERS, 9);
      put(store, ORDERS, 9);
      put(store, BILLS, 99);
      assertThat(store.metrics().in()).isEqualTo(new Volume(4, 130));
      assertThat(store.metrics().out()).isEqualTo(new Volume(0, 0));

      commit(store, tx -> tx.acknowledge(first));
      commit(store, tx -> tx.move(second, BILLS));
      assertThat(store.metrics().in()).isEqualTo(new Volume(5, 140));
      assertThat(store.metrics().out()).isEqualTo(new Volume(2, 20));

      store.purge(BILLS);
      store.remove(ORDERS);
      assertThat(store.metrics().in()).isEqualTo(new Volume(5, 140));
      assertThat(store.metrics().out()).isEqualTo(new Volume(5, 140));
    }
    try (LevelDbMessageStore store = MemoryStores.open(disk, NO_UPKEEP)) {
      store.runHousekeeping(); // erases what was purged, which went before
      assertThat(store.metrics().in()).isEqualTo(new Volume(0, 0));
      assertThat(store.metrics().out()).isEqualTo(new Volume(0, 0));
    }
  }

  @Test
  void aShorterHeaderTakesNothingBackFromWhatCame() {
    try (MessageStore store = open(NO_UPKEEP)) {
      Position message = put(store, ORDERS, 9);
      commit(store, tx -> tx.updateHeader(message, Bytes.EMPTY));

      assertThat(store.metrics().in()).isEqualTo(new Volume(1, 10));
      assertThat(store.metrics().out()).isEqualTo(new Volume(0, 1));
    }
  }

  @Test
  void everyAnswerIsMeasured() {
    try (MessageStore store = open(NO_UPKEEP)) {
      StoreMetrics before = store.metrics();
      put(store, ORDERS, 1);
      assertThatThrownBy(() -> put(store, Destination.queue("unknown"), 1))
          .isInstanceOf(StoreException.class);
      StoreMetrics after = store.metrics();

      assertThat(after.commits().count() - before.commits().count()).isEqualTo(2);
      assertThat(after.refusals() - before.refusals()).isEqualTo(1);
      assertThat(after.status().transactions() - before.status().transactions()).isEqualTo(1);
      assertThat(after.syncs().count() - before.syncs().count()).isEqualTo(1);
      assertThat(after.commits().maxNanos()).isPositive();
    }
  }

  @Test
  void branchesInDoubtAreCounted() {
    BranchId branch = new BranchId(1, Bytes.utf8("b"), Bytes.EMPTY);
    try (MessageStore store = open(NO_UPKEEP)) {
      prepare(store, branch, tx -> tx.enqueue(ORDERS, message(1)));
      assertThat(store.metrics().branchesInDoubt()).isEqualTo(1);
    }
    try (MessageStore store = open(NO_UPKEEP)) {
      assertThat(store.metrics().branchesInDoubt()).isEqualTo(1);
      store.dtx().forceRollback(branch);
      assertThat(store.metrics().branchesInDoubt()).isZero();
      store.dtx().forget(branch);
      assertThat(store.metrics().branchesInDoubt()).isZero();
    }
  }

  @Test
  void theDiskReserveHoldsProducersUpUntilSomethingIsStoredAgain() {
    try (MessageStore store = open(NO_UPKEEP.withDiskReserveBytes(1 << 20))) {
      disk.setCapacityBytes(store.status().diskBytes() + (900 << 10));
      for (int i = 0; i < 2; i++) {
        assertThatThrownBy(() -> put(store, ORDERS, 1)).isInstanceOf(StoreException.class);
      }
      assertThat(reserveTime(store).count()).isEqualTo(1);
      assertThat(reserveTime(store).now()).isTrue();

      disk.setCapacityBytes(Long.MAX_VALUE);
      assertThat(reserveTime(store).now()).as("while nobody tries again").isFalse();
      put(store, ORDERS, 1);
      assertThat(reserveTime(store).count()).isEqualTo(1);
    }
  }

  private static StallTime reserveTime(MessageStore store) {
    return store.metrics().stallTimes().get(Cause.DISK_RESERVE);
  }

  @Test
  void producersThatWaitForRoomInTheQueueAreSeen() {
    CountDownLatch goOn = new CountDownLatch(1);
    try (MessageStore store = open(NO_UPKEEP)) {
      StoreTransaction first = store.begin();
      first.enqueue(ORDERS, message(1));
      first.beforeVisible(receipt -> join(goOn));
      CompletableFuture<Receipt> held = first.commitAsync(CommitDurability.BUFFERED);
      CompletableFuture<Void> producer = CompletableFuture.runAsync(() -> overfillQueue(store));

      await().until(() -> store.metrics().stallTimes().get(Cause.QUEUE_FULL).now());
      goOn.countDown();
      producer.join();
      held.join();

      assertThat(store.metrics().stallTimes().get(Cause.QUEUE_FULL).now()).isFalse();
      assertThat(store.metrics().stallTimes().get(Cause.QUEUE_FULL).count()).isPositive();
    }
  }

  private static void overfillQueue(MessageStore store) {
    List<CompletableFuture<Receipt>> answers = new ArrayList<>();
    for (int i = 0; i < 70; i++) {
      StoreTransaction next = store.begin();
      next.enqueue(ORDERS, message(1 << 20));
      answers.add(next.commitAsync(CommitDurability.BUFFERED));
    }
    answers.forEach(CompletableFuture::join);
  }

  @Test
  @Tag("slow")
  void deadSpaceIsToldUntilItIsCompacted() {
    Engine engine = LevelDbEngine.open(parent.resolve("store"), IN_TABLES.engineOptions()).engine();
    try (LevelDbMessageStore store = LevelDbMessageStore.open(engine, IN_TABLES)) {
      store.declare(ORDERS);
      store.declare(BILLS);
      store.runHousekeeping(); // looks for what died in earlier sessions
      fill(store, ORDERS);
      fill(store, BILLS);
      engine.compact(Keys.ALL); // sizes count only what is in tables
      assertThat(store.diskUse(1).deadBytes()).isZero();

      acknowledgeAll(store, ORDERS);
      long acknowledged = store.diskUse(1).deadBytes();
      store.purge(BILLS);
      DiskUse purged = store.diskUse(10);
      assertThat(acknowledged).isBetween(6L << 20, 9L << 20);
      assertThat(purged.deadBytes()).isBetween(14L << 20, 18L << 20);
      assertThat(purged.keyBytes().get("entry")).isBetween(14L << 20, 18L << 20);

      awaitNoDeadSpace(store);
      assertThat(store.diskUse(1).keyBytes().get("entry")).isLessThan(1L << 20);
      assertThat(store.metrics().compactions().count()).isPositive();
      assertThat(store.metrics().compactions().bytes()).isGreaterThan(6L << 20);
      assertThat(store.metrics().longestStalls())
          .extracting(Stall::cause)
          .doesNotContain(Cause.DISK_RESERVE);
    }
  }

  @Test
  @Tag("slow")
  void aRemovedCollectionIsDeadSpaceUntilItIsCompacted() {
    Engine engine = LevelDbEngine.open(parent.resolve("store"), IN_TABLES.engineOptions()).engine();
    try (LevelDbMessageStore store = LevelDbMessageStore.open(engine, IN_TABLES)) {
      store.collections().declare("effects");
      store.runHousekeeping(); // looks for what died in earlier sessions
      fillCollection(store, "effects");
      engine.compact(Keys.ALL); // sizes count only what is in tables
      assertThat(store.diskUse(1).deadBytes()).isZero();

      store.collections().remove("effects");
      assertThat(store.diskUse(1).deadBytes()).isBetween(6L << 20, 9L << 20);
      awaitNoDeadSpace(store);
      assertThat(store.diskUse(1).keyBytes().get("item")).isLessThan(1L << 20);
    }
  }

  private static void awaitNoDeadSpace(LevelDbMessageStore store) {
    await()
        .until(() -> {
          store.runHousekeeping();
          return store.diskUse(1).deadBytes() == 0;
        });
  }

  private static void fillCollection(MessageStore store, String collection) {
    Random random = new Random(1);
    for (int i = 0; i < 2_000; i++) {
      byte[] value = new byte[4_000];
      random.nextBytes(value);
      StoreTransaction transaction = store.begin();
      transaction.put(collection, Bytes.utf8("key " + i), Bytes.wrap(value));
      transaction.commit(CommitDurability.BUFFERED);
    }
  }

  private static void fill(MessageStore store, Destination queue) {
    Random random = new Random(1);
    for (int i = 0; i < 80; i++) {
      StoreTransaction transaction = store.begin();
      for (int j = 0; j < 25; j++) {
        byte[] body = new byte[4_000];
        random.nextBytes(body); // what is random is not compressed
        transaction.enqueue(queue, Message.of(Bytes.EMPTY, Bytes.wrap(body)));
      }
      transaction.commit(CommitDurability.BUFFERED);
    }
  }

  private static void acknowledgeAll(MessageStore store, Destination queue) {
    Page<StoredMessage> page = store.browse(queue, PageRequest.first(1000));
    while (!page.items().isEmpty()) {
      StoreTransaction transaction = store.begin();
      page.items().forEach(message -> transaction.acknowledge(message.position()));
      transaction.commit(CommitDurability.BUFFERED);
      page = store.browse(queue, PageRequest.first(1000));
    }
  }

  private static Position put(MessageStore store, Destination queue, int bodyBytes) {
    return Commits.put(store, queue, message(bodyBytes));
  }

  /** With a header of one byte. */
  private static Message message(int bodyBytes) {
    return Message.of(Bytes.utf8("h"), Bytes.wrap(new byte[bodyBytes]));
  }
}
