package io.levee.faults.xa;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.faults.xa.Database.Row;
import io.levee.faults.xa.Ledger.Word;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.PageRequest;
import io.levee.store.StoreTransaction;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** That a round which went wrong is seen: each test does one thing that must never happen. */
class JudgeTest {

  private static final int BYTES = 16;

  @TempDir private Path directory;
  private Plan plan;

  /** A work of which no outcome is told; an action of a test that may fail. */
  private interface Work {
    void in(StoreTransaction work) throws Exception;
  }

  @BeforeEach
  void offerOrders() throws Exception {
    plan = new Plan(Rig.STORE, 0, directory);
    new Database(directory).create();
    Files.createFile(plan.ledger());
    try (Messages messages = Rig.STORE.open(directory)) {
      messages.offer(Plan.ORDERS);
    }
  }

  private MessageStore open() {
    return LevelDbMessageStore.open(
        Rig.STORE.storeIn(directory), StoreOptions.DEFAULT.withDiskReserveBytes(0));
  }

  private void inStore(Work work) throws Exception {
    try (MessageStore store = open()) {
      StoreTransaction transaction = store.begin();
      work.in(transaction);
      transaction.commit();
    }
  }

  private void takeFirst() throws Exception {
    try (MessageStore store = open()) {
      StoreTransaction transaction = store.begin();
      transaction.acknowledge(
          store
              .browse(Destination.queue(Messages.ORDERS), PageRequest.first(1))
              .items()
              .get(0)
              .position());
      transaction.commit();
    }
  }

  private static void book(StoreTransaction work, int order) {
    byte[] body = new Body(order, BYTES).toBytes();
    work.enqueue(Destination.queue(Messages.BOOKINGS), Message.of(Bytes.EMPTY, Bytes.wrap(body)));
  }

  private void insert(int order, int bytes) throws Exception {
    try (Database.Desk desk = new Database(directory).openDesk()) {
      desk.insert(new Row(order, bytes));
    }
  }

  private void tell(Word word, int order) throws Exception {
    try (Ledger ledger = Ledger.open(plan.ledger())) {
      ledger.note(word, order);
    }
  }

  @Test
  void ordersThatNobodyTookAreInOrder() throws Exception {
    assertThat(Judge.faults(plan)).isEmpty();
  }

  @Test
  void anOrderThatWasDealtWithIsInOrder() throws Exception {
    takeFirst();
    inStore(work -> book(work, 1));
    insert(1, BYTES);
    tell(Word.COMMITTED, 1);
    assertThat(Judge.faults(plan)).isEmpty();
  }

  @Test
  void aLostOrderIsSeen() throws Exception {
    takeFirst();
    assertThat(Judge.faults(plan)).singleElement().asString().startsWith("order 1, ");
  }

  @Test
  void aRowWithoutABookingIsSeen() throws Exception {
    insert(3, BYTES);
    assertThat(Judge.faults(plan)).singleElement().asString().startsWith("order 3, ");
  }

  @Test
  void aSecondBookingIsSeen() throws Exception {
    takeFirst();
    inStore(
        work -> {
          book(work, 1);
          book(work, 1);
        });
    insert(1, BYTES);
    tell(Word.BEGUN, 1);
    assertThat(Judge.faults(plan)).singleElement().asString().startsWith("order 1, ");
  }

  @Test
  void anOutcomeOtherThanTheOneThatWasToldIsSeen() throws Exception {
    tell(Word.COMMITTED, 2);
    assertThat(Judge.faults(plan))
        .singleElement()
        .asString()
        .startsWith("order 2, client saw COMMITTED");
  }

  @Test
  void aBranchInDoubtIsSeen() throws Exception {
    try (MessageStore store = open()) {
      StoreTransaction work = store.begin();
      book(work, 1);
      store.dtx().prepare(new BranchId(1, Bytes.utf8("left"), Bytes.EMPTY), work);
    }
    assertThat(Judge.faults(plan))
        .singleElement()
        .asString()
        .startsWith("in doubt in the message store: ");
  }

  @Test
  void aDecisionThatWasNotCarriedOutIsSeen() throws Exception {
    Files.createDirectories(plan.log());
    Files.writeString(plan.log().resolve("0_1_2_3_4"), "a decision");
    Files.createFile(plan.log().resolve("0_1_2_3_5")); // killed before anything was written
    assertThat(Judge.faults(plan)).containsExactly("in the coordinator's log: 0_1_2_3_4");
  }
}
