package io.levee.leveldb.housekeeping;

import static io.levee.leveldb.MemoryStores.NO_UPKEEP;
import static io.levee.leveldb.MemoryStores.assertSound;
import static io.levee.leveldb.MemoryStores.write;
import static io.levee.testkit.contract.Commits.put;
import static io.levee.testkit.contract.StoreContractCase.refusal;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.Engine;
import io.levee.engine.KeyRange;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.MemoryStores;
import io.levee.leveldb.UnreadableEngine;
import io.levee.leveldb.key.Keys;
import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.Position;
import io.levee.store.StoreException.Code;
import io.levee.store.StoreTransaction;
import io.levee.testkit.MemoryDisk;
import io.levee.testkit.MemoryEngine;
import org.junit.jupiter.api.Test;

/** What can neither be read nor done stops nothing else, and is not promised. */
class DamagedUpkeepTest {

  private static final Destination ORDERS = Destination.queue("orders");
  private static final String STOCK = "stock";
  private static final BranchId BRANCH = new BranchId(1, Bytes.utf8("g"), Bytes.utf8("b"));
  private static final int MANY = 2_500;

  private final MemoryDisk disk = new MemoryDisk();

  private LevelDbMessageStore open() {
    return MemoryStores.open(disk, NO_UPKEEP);
  }

  private LevelDbMessageStore openWithout(byte[] first, byte[] end) {
    KeyRange block = KeyRange.closedOpen(first, end);
    return LevelDbMessageStore.open(
        new UnreadableEngine(MemoryEngine.open(disk), block), NO_UPKEEP);
  }

  private static Bytes item(int number) {
    return Bytes.utf8("item %05d".formatted(number));
  }

  private int count(KeyRange range) {
    int[] count = {0};
    try (Engine engine = MemoryEngine.open(disk)) {
      engine.scan(range, (key, value) -> ++count[0] > 0);
    }
    return count[0];
  }

  private static void stock(LevelDbMessageStore store, int count) {
    store.collections().declare(STOCK);
    StoreTransaction puts = store.begin();
    for (int number = 0; number < count; number++) {
      puts.put(STOCK, item(number), Bytes.utf8("1"));
    }
    puts.commit();
  }

  @Test
  void ofARemovedCollectionAllIsErasedThatCanBeRead() {
    try (LevelDbMessageStore store = open()) {
      stock(store, MANY);
      store.collections().remove(STOCK);
    }
    try (LevelDbMessageStore store =
        openWithout(Keys.item(1, item(1_200)), Keys.item(1, item(1_210)))) {
      assertThat(refusal(store::runHousekeeping)).isEqualTo(Code.CORRUPT);
      assertThat(refusal(store::runHousekeeping)).isEqualTo(Code.CORRUPT);
    }
    assertThat(count(Keys.items(1, Bytes.EMPTY, Bytes.EMPTY))).isEqualTo(10);

    try (LevelDbMessageStore store = open()) {
      store.runHousekeeping();
    }
    assertThat(count(Keys.items(1, Bytes.EMPTY, Bytes.EMPTY))).isZero();
    assertSound(disk);
  }

  @Test
  void ofARemovedQueueAllIsErasedThatCanBeRead() {
    try (LevelDbMessageStore store = open()) {
      store.declare(ORDERS);
      StoreTransaction sends = store.begin();
      for (int number = 0; number < MANY; number++) {
        sends.enqueue(ORDERS, Message.of(Bytes.EMPTY, Bytes.utf8("order")));
      }
      sends.commit();
      store.remove(ORDERS);
    }
    byte[] damaged = Keys.entry(new Position(1, 0, 1_200));
    try (LevelDbMessageStore store = openWithout(damaged, Keys.entry(new Position(1, 0, 1_210)))) {
      assertThat(refusal(store::runHousekeeping)).isEqualTo(Code.CORRUPT);
      assertThat(refusal(store::runHousekeeping)).isEqualTo(Code.CORRUPT);
    }
    assertThat(count(Keys.entries(1, 0, 1, MANY))).isEqualTo(10);

    try (LevelDbMessageStore store = open()) {
      store.runHousekeeping();
    }
    assertThat(count(Keys.entries(1, 0, 1, MANY))).isZero();
    assertSound(disk);
  }

  @Test
  void whatCannotBeReplacedIsNotPromised() {
    try (LevelDbMessageStore store = open()) {
      stock(store, 2);
    }
    try (LevelDbMessageStore store = openWithout(Keys.item(1, item(1)), Keys.item(1, item(2)))) {
      StoreTransaction work = store.begin();
      work.put(STOCK, item(0), Bytes.EMPTY);
      work.put(STOCK, item(1), Bytes.EMPTY);
      assertThat(refusal(() -> store.dtx().prepare(BRANCH, work))).isEqualTo(Code.CORRUPT);
      assertThat(store.dtx().find(BRANCH)).isEmpty();
    }
  }

  @Test
  void aBranchWhoseMessageIsDamagedCanBeRolledBack() {
    try (LevelDbMessageStore store = open()) {
      store.declare(ORDERS);
      Position held = put(store, ORDERS, Message.of(Bytes.EMPTY, Bytes.utf8("first")));
      StoreTransaction work = store.begin();
      work.enqueue(ORDERS, Message.of(Bytes.EMPTY, Bytes.EMPTY));
      work.acknowledge(held);
      store.dtx().prepare(BRANCH, work);
    }
    write(disk, batch -> batch.put(Keys.prepared(1, 0), new byte[] {1, 2, 3, 4, 5, 6}));
    try (LevelDbMessageStore store = open()) {
      assertThat(refusal(() -> store.dtx().commit(BRANCH))).isEqualTo(Code.CORRUPT);
      store.dtx().rollback(BRANCH);
      assertThat(store.dtx().find(BRANCH)).isEmpty();
      assertThat(store.find(ORDERS).orElseThrow().heldCount()).isZero();
    }
    assertSound(disk);
  }
}
