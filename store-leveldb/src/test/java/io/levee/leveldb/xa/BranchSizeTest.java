package io.levee.leveldb.xa;

import static io.levee.testkit.contract.ErrorCodes.assertCode;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.leveldb.MemoryStores;
import io.levee.leveldb.StoreOptions;
import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.DtxStore.Vote;
import io.levee.store.Message;
import io.levee.store.MessageIdentity;
import io.levee.store.MessageStore;
import io.levee.store.Position;
import io.levee.store.StoreException.Code;
import io.levee.store.StoreTransaction;
import io.levee.testkit.MemoryDisk;
import io.levee.testkit.contract.Commits;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A branch that is too large is refused when it is prepared; one that was prepared can be ended.
 */
class BranchSizeTest {

  private static final Destination ORDERS = Destination.queue("orders");
  private static final Destination BILLS = Destination.queue("bills");
  private static final BranchId ONE = new BranchId(1, Bytes.utf8("one"), Bytes.EMPTY);

  @AutoClose private MessageStore store;

  @BeforeEach
  void open() {
    store =
        MemoryStores.open(
            new MemoryDisk(),
            StoreOptions.DEFAULT
                .withMaxTransactionBytes(1 << 20)
                .withDiskReserveBytes(0)
                .withHousekeepingIntervalMillis(0));
    store.declare(ORDERS);
    store.declare(BILLS);
  }

  private List<Position> put(int count, int headerBytes, int producerBytes) {
    List<Position> positions = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      Bytes producer = Bytes.wrap(new byte[producerBytes]);
      Message message = Message.of(Bytes.wrap(new byte[headerBytes]), Bytes.EMPTY);
      positions.add(
          Commits.put(store, ORDERS, message.withIdentity(new MessageIdentity(producer, i))));
    }
    return positions;
  }

  private Vote prepare(List<Position> positions, BiConsumer<StoreTransaction, Position> operation) {
    StoreTransaction work = store.begin();
    positions.forEach(position -> operation.accept(work, position));
    return store.dtx().prepare(ONE, work);
  }

  private void assertRefusedOrKept(
      List<Position> positions, BiConsumer<StoreTransaction, Position> operation) {
    assertCode(Code.TRANSACTION_TOO_LARGE, () -> prepare(positions, operation));
    assertThat(store.dtx().find(ONE)).isEmpty();
    assertThat(store.find(ORDERS).orElseThrow().heldCount()).isZero();

    List<Position> fewer = positions.subList(0, positions.size() / 10);
    assertThat(prepare(fewer, operation)).isEqualTo(Vote.PREPARED);
    assertThat(store.dtx().commit(ONE).appliedCount()).isEqualTo(fewer.size());
  }

  @Test
  void whatTheCommitWritesIsMeasuredAtThePrepareOfMoves() {
    assertRefusedOrKept(put(100, 60_000, 10), (work, position) -> work.move(position, BILLS));
  }

  @Test
  void whatTheCommitDeletesIsMeasuredAtThePrepareOfAcknowledgements() {
    assertRefusedOrKept(put(3000, 10, 1000), StoreTransaction::acknowledge);
  }

  @Test
  void aBranchIsKnownAllTheWhileAnOperatorEndsIt() throws Exception {
    AtomicBoolean ended = new AtomicBoolean();
    AtomicInteger missed = new AtomicInteger();
    Commits.prepare(store, ONE, tx -> tx.enqueue(ORDERS, Message.of(Bytes.EMPTY, Bytes.EMPTY)));
    Thread reader =
        new Thread(() -> {
          while (!ended.get()) {
            missed.addAndGet(store.dtx().find(ONE).isEmpty() ? 1 : 0);
          }
        });
    reader.start();
    store.dtx().forceCommit(ONE, receipt -> {});
    ended.set(true);
    reader.join();
    assertThat(missed).hasValue(0);
  }
}
