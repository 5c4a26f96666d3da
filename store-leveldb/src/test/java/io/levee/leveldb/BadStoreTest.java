package io.levee.leveldb;

import static io.levee.leveldb.MemoryStores.NO_UPKEEP;
import static io.levee.leveldb.MemoryStores.assertSound;
import static io.levee.leveldb.MemoryStores.replace;
import static io.levee.leveldb.MemoryStores.write;
import static io.levee.testkit.contract.Commits.put;
import static io.levee.testkit.contract.ErrorCodes.assertCode;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.levee.engine.Engine;
import io.levee.engine.KeyRange;
import io.levee.leveldb.key.FormatRecord;
import io.levee.leveldb.key.Keys;
import io.levee.store.BranchId;
import io.levee.store.BranchInfo;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.DtxStore.Vote;
import io.levee.store.ItemRequest;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.Page;
import io.levee.store.PageRequest;
import io.levee.store.Position;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import io.levee.store.StoreTransaction;
import io.levee.store.StoredMessage;
import io.levee.testkit.MemoryDisk;
import io.levee.testkit.MemoryEngine;
import io.levee.testkit.contract.Commits;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Stores that cannot be opened or read as they are: refused by name, and nothing is changed. */
class BadStoreTest {

  private static final Destination QUEUE = Destination.queue("orders");

  private final MemoryDisk disk = new MemoryDisk();
  private Position stored;

  @BeforeEach
  void storeOneMessage() {
    try (MessageStore store = MemoryStores.open(disk, NO_UPKEEP)) {
      store.declare(QUEUE);
      stored = put(store, QUEUE, Message.of(Bytes.utf8("header"), Bytes.utf8("body")));
    }
  }

  @Test
  void aNewerFormatIsRefused() {
    byte[] key = Keys.store(FormatRecord.NAME);
    replace(disk, key, new FormatRecord(2, new UUID(1, 2), 3).toBytes(key));

    StoreException refusal = openingIsRefused();

    assertThat(refusal.code()).isEqualTo(Code.NEWER_FORMAT);
    assertThat(refusal).hasMessageContaining("format version 2").hasMessageContaining("up to 1");
  }

  @Test
  void aKeyOfAnUnknownFamilyIsRefused() {
    replace(disk, new byte[] {0x77, 1, 2}, new byte[] {3});

    StoreException refusal = openingIsRefused();

    assertThat(refusal.code()).isEqualTo(Code.CORRUPT);
    assertThat(refusal).hasMessageContaining("unknown family 770102");
  }

  @Test
  void aMapThatHoldsSomethingElseIsRefused() {
    MemoryDisk other = new MemoryDisk();
    write(other, batch -> batch.put(new byte[] {'k'}, new byte[] {'v'}));

    StoreException refusal =
        catchThrowableOfType(StoreException.class, () -> MemoryStores.open(other, NO_UPKEEP));

    assertThat(refusal.code()).isEqualTo(Code.CORRUPT);
    assertThat(refusal).hasMessageContaining("no format record");
  }

  @Test
  void aStoreWithoutItsCountersIsRefused() {
    replace(disk, Keys.counters(stored.destinationId()), null);

    assertThat(openingIsRefused())
        .hasMessageContaining("counters are missing")
        .hasMessageContaining("DESTINATION 0 orders");
  }

  @Test
  void aDamagedMessageIsNamedAndTheOthersAreRead() {
    replace(disk, Keys.entry(stored), new byte[] {1, 2, 3, 4, 5, 6});

    try (MessageStore store = MemoryStores.open(disk, NO_UPKEEP)) {
      StoreException damage =
          catchThrowableOfType(
              StoreException.class, () -> store.browse(QUEUE, PageRequest.first(10)));
      Position next = put(store, QUEUE, Message.of(Bytes.EMPTY, Bytes.utf8("next")));

      assertThat(damage.code()).isEqualTo(Code.CORRUPT);
      assertThat(damage).hasMessageContaining("message 1 of " + QUEUE);
      assertThat(store.read(next)).isPresent();
    }
  }

  @Test
  void aPageEndsBeforeADamagedMessage() {
    Position next;
    try (MessageStore store = MemoryStores.open(disk, NO_UPKEEP)) {
      next = enqueue(store, "next");
      enqueue(store, "last");
    }
    replace(disk, Keys.entry(next), new byte[] {1, 2, 3, 4, 5, 6});

    try (MessageStore store = MemoryStores.open(disk, NO_UPKEEP)) {
      Page<StoredMessage> page = store.browse(QUEUE, PageRequest.first(10));
      Code refusal =
          catchThrowableOfType(
                  StoreException.class,
                  () -> store.browse(QUEUE, PageRequest.after(stored.sequence(), 10)))
              .code();

      assertThat(page.items()).extracting(StoredMessage::position).containsExactly(stored);
      assertThat(page.more()).isTrue();
      assertThat(refusal).isEqualTo(Code.CORRUPT);
    }
  }

  @Test
  void aDamagedMessageIsPassedOverOnRequestAndStays() {
    Position next;
    Position last;
    try (MessageStore store = MemoryStores.open(disk, NO_UPKEEP)) {
      next = enqueue(store, "next");
      last = enqueue(store, "last");
    }
    byte[] damage = {1, 2, 3, 4, 5, 6};
    replace(disk, Keys.entry(next), damage);

    StoreOptions skipping = NO_UPKEEP.withSkipDamagedMessages(true);
    try (MessageStore store = MemoryStores.open(disk, skipping)) {
      Page<StoredMessage> page = store.browse(QUEUE, PageRequest.first(10));

      assertThat(page.items()).extracting(StoredMessage::position).containsExactly(stored, last);
      assertThat(page.more()).isFalse();
      assertThat(store.find(QUEUE).orElseThrow().messageCount()).isEqualTo(3);
    }
    try (Engine engine = MemoryEngine.open(disk)) {
      assertThat(engine.get(Keys.entry(next))).contains(damage);
    }
  }

  @Test
  void aDamagedItemIsPassedOverOnRequest() {
    try (MessageStore store = MemoryStores.open(disk, NO_UPKEEP)) {
      store.collections().declare("c");
      StoreTransaction transaction = store.begin();
      for (String key : List.of("a", "b", "c")) {
        transaction.put("c", Bytes.utf8(key), Bytes.utf8("value"));
      }
      transaction.commit();
    }
    replace(disk, Keys.item(1, Bytes.utf8("a")), new byte[] {1, 2, 3, 4, 5, 6});

    assertThat(items(NO_UPKEEP.withSkipDamagedMessages(true))).containsExactly("b", "c");
    assertCode(Code.CORRUPT, () -> items(NO_UPKEEP));
  }

  private List<String> items(StoreOptions options) {
    try (MessageStore store = MemoryStores.open(disk, options)) {
      return store.collections().browse("c", ItemRequest.first(10)).items().stream()
          .map(item -> item.key().toUtf8())
          .toList();
    }
  }

  /** What would be a fault to this version may be right in a later one. */
  @Test
  void aNewerFormatIsNotChecked() {
    byte[] key = Keys.store(FormatRecord.NAME);
    replace(disk, key, new FormatRecord(2, new UUID(1, 2), 3).toBytes(key));
    try (Engine engine = MemoryEngine.open(disk)) {
      assertCode(Code.NEWER_FORMAT, () -> StoreCheck.faults(engine));
    }
  }

  private static Position enqueue(MessageStore store, String body) {
    return put(store, QUEUE, Message.of(Bytes.EMPTY, Bytes.utf8(body)));
  }

  @Test
  void acknowledgingADamagedMessageIsRefusedAndChangesNothing() {
    replace(disk, Keys.entry(stored), new byte[] {1, 2, 3, 4, 5, 6});

    try (MessageStore store = MemoryStores.open(disk, NO_UPKEEP)) {
      StoreTransaction transaction = store.begin();
      transaction.acknowledge(stored);
      assertCode(Code.CORRUPT, transaction::commit);
      assertThat(store.find(QUEUE).orElseThrow().messageCount()).isEqualTo(1);
    }
  }

  @Test
  void belowTheReserveNothingIsStoredAndEverythingCanBeConsumed() {
    StoreOptions options = NO_UPKEEP.withDiskReserveBytes(1 << 20);
    try (MessageStore store = MemoryStores.open(disk, options)) {
      disk.setCapacityBytes(store.status().diskBytes() + (900 << 10));

      StoreException refusal = catchThrowableOfType(StoreException.class, () -> enqueue(store));
      StoreException declaring =
          catchThrowableOfType(
              StoreException.class, () -> store.declare(Destination.queue("more")));
      StoreTransaction transaction = store.begin();
      transaction.acknowledge(stored);

      assertThat(refusal.code()).isEqualTo(Code.DISK_RESERVE);
      assertThat(refusal.category()).isEqualTo(StoreException.Category.RETRY);
      assertThat(declaring.code()).isEqualTo(Code.DISK_RESERVE);
      assertThat(transaction.commit().appliedCount()).isEqualTo(1);

      disk.setCapacityBytes(Long.MAX_VALUE);
      enqueue(store);
      assertThat(store.find(QUEUE).orElseThrow().messageCount()).isEqualTo(1);
    }
  }

  @Test
  void aTransactionCanUseTheWholeReserveButNotTheFloor() {
    StoreOptions options = NO_UPKEEP.withDiskReserveBytes(1 << 20);
    try (MessageStore store = MemoryStores.open(disk, options)) {
      disk.setCapacityBytes(store.status().diskBytes() + (640 << 10));
      store.collections().declare("state");
      assertThat(refusalOfPut(store, StoreTransaction::useReserve).code())
          .isEqualTo(Code.DISK_RESERVE);
      assertThat(refusalOfPut(store, StoreTransaction::useWholeReserve)).isNull();

      disk.setCapacityBytes(store.status().diskBytes() + (400 << 10));
      assertThat(refusalOfPut(store, StoreTransaction::useWholeReserve).code())
          .isEqualTo(Code.DISK_FULL);
    }
  }

  private static StoreException refusalOfPut(MessageStore store, Consumer<StoreTransaction> setUp) {
    StoreTransaction transaction = store.begin();
    setUp.accept(transaction);
    transaction.put("state", Bytes.utf8("key"), Bytes.utf8("value"));
    return catchThrowableOfType(StoreException.class, transaction::commit);
  }

  @Test
  void belowTheReserveNoNewMessageIsPromisedAndWhatWasPromisedIsDone() {
    StoreOptions options = NO_UPKEEP.withDiskReserveBytes(1 << 20);
    try (MessageStore store = MemoryStores.open(disk, options)) {
      for (int number = 1; number <= 4; number++) {
        prepare(store, number, Message.of(Bytes.EMPTY, bytesOf(64 << 10)));
      }
      disk.setCapacityBytes(store.status().diskBytes() + (900 << 10));

      assertCode(
          Code.DISK_RESERVE, () -> prepare(store, 5, Message.of(Bytes.EMPTY, Bytes.utf8("small"))));
      assertThat(store.dtx().find(branch(5))).isEmpty();

      store.dtx().commit(branch(1));
      store.dtx().rollback(branch(2));
      store.dtx().forceCommit(branch(3), receipt -> {});
      store.dtx().forceRollback(branch(4));
      store.dtx().forget(branch(3));

      assertThat(store.find(QUEUE).orElseThrow().messageCount()).isEqualTo(3);
      assertThat(store.dtx().list(0, 10).items())
          .extracting(BranchInfo::id)
          .containsOnly(branch(4));
    }
    assertSound(disk);
  }

  @Test
  void belowTheReserveABranchThatOnlyTakesMessagesIsPromised() {
    StoreOptions options = NO_UPKEEP.withDiskReserveBytes(1 << 20);
    try (MessageStore store = MemoryStores.open(disk, options)) {
      disk.setCapacityBytes(store.status().diskBytes() + (900 << 10));
      StoreTransaction work = store.begin();
      work.acknowledge(stored);

      assertThat(store.dtx().prepare(branch(1), work)).isEqualTo(Vote.PREPARED);
      assertThat(store.dtx().commit(branch(1)).appliedCount()).isEqualTo(1);
    }
    assertSound(disk);
  }

  private static BranchId branch(int number) {
    return new BranchId(1, Bytes.utf8("tx" + number), Bytes.EMPTY);
  }

  private static void prepare(MessageStore store, int number, Message message) {
    Commits.prepare(store, branch(number), tx -> tx.enqueue(QUEUE, message));
  }

  private static Bytes bytesOf(int size) {
    return Bytes.wrap(new byte[size]);
  }

  @Test
  void belowTheFloorNotEvenAnAcknowledgementIsWritten() {
    StoreOptions options = NO_UPKEEP.withDiskReserveBytes(1 << 20);
    try (MessageStore store = MemoryStores.open(disk, options)) {
      disk.setCapacityBytes(store.status().diskBytes() + (300 << 10));
      StoreTransaction transaction = store.begin();
      transaction.acknowledge(stored);

      assertCode(Code.DISK_FULL, transaction::commit);
      assertThat(store.read(stored)).isPresent();
    }
  }

  private static void enqueue(MessageStore store) {
    put(store, QUEUE, Message.of(Bytes.EMPTY, Bytes.utf8("another")));
  }

  private StoreException openingIsRefused() {
    String before = contents();
    StoreException refusal =
        catchThrowableOfType(StoreException.class, () -> MemoryStores.open(disk, NO_UPKEEP));
    assertThat(refusal).isNotNull();
    assertThat(contents()).isEqualTo(before);
    return refusal;
  }

  private String contents() {
    StringBuilder text = new StringBuilder();
    try (Engine engine = MemoryEngine.open(disk)) {
      engine.scan(
          KeyRange.closedOpen(new byte[0], new byte[] {-1, -1, -1}),
          (key, value) -> {
            text.append(Bytes.wrap(key)).append('=').append(Bytes.wrap(value)).append('\n');
            return true;
          });
    }
    return text.toString();
  }
}
