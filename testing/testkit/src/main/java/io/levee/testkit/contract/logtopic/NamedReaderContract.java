package io.levee.testkit.contract.logtopic;

import static io.levee.store.StoreException.Code.CONFLICT;
import static io.levee.store.StoreException.Code.POSITION_OUT_OF_RANGE;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.ItemRequest;
import io.levee.store.StoreTransaction;
import io.levee.store.topic.Seek;
import io.levee.store.topic.StoredTopicMessage;
import io.levee.store.topic.TopicInfo.ReaderInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Readers whose place commits with the effect of what they read. */
public abstract class NamedReaderContract extends LogContractCase {

  private static final String INVOICES = "invoices";

  @BeforeEach
  void appendThree() {
    append(events, "a", "b", "c");
    store.collections().declare(INVOICES);
  }

  private static Bytes key(long number) {
    return Bytes.utf8("i" + number);
  }

  @Test
  void thePlaceAndTheEffectCommitTogether() {
    commit(tx -> {
      assertThat(text(tx.read(EVENTS, BILLING, 2))).containsExactly("1 a", "2 b");
      tx.put(INVOICES, key(1), Bytes.utf8("40"));
    });

    assertThat(events.info().readers()).containsExactly(new ReaderInfo(BILLING, 2, 1));
    assertThat(store.collections().get(INVOICES, key(1))).isPresent();
    reopenWithEvents();
    assertThat(text(events.reader(BILLING).read(10))).containsExactly("3 c");
  }

  @Test
  void anInterruptLosesNothingThatWasRead() {
    Thread.currentThread().interrupt();

    assertThat(text(events.reader(BILLING).read(2))).containsExactly("1 a", "2 b");

    assertThat(Thread.interrupted()).isTrue();
    assertThat(text(events.reader(BILLING).read(2))).containsExactly("3 c");
  }

  @Test
  void rolledBackTheNextReadIsGivenTheSame() {
    StoreTransaction transaction = store.begin();
    transaction.read(EVENTS, BILLING, 2);
    transaction.put(INVOICES, key(1), Bytes.utf8("40"));
    transaction.rollback();

    assertThat(events.info().readers()).isEmpty();
    assertThat(text(events.reader(BILLING).read(1))).containsExactly("1 a");
  }

  @Test
  void eachNameReadsAtItsOwnPace() {
    assertThat(text(events.reader(BILLING).read(2))).containsExactly("1 a", "2 b");
    assertThat(text(events.reader("audit").read(10))).containsExactly("1 a", "2 b", "3 c");
    assertThat(events.reader(BILLING).position()).isEqualTo(2);
    assertThat(events.reader("new").position()).isZero();
    assertThat(text(events.reader(BILLING).read(10))).containsExactly("3 c");
    assertThat(events.reader(BILLING).read(10).messages()).isEmpty();
  }

  @Test
  void aReadSeesWhatWasReadBeforeInItsTransaction() {
    commit(tx -> {
      assertThat(text(tx.read(EVENTS, BILLING, 1))).containsExactly("1 a");
      assertThat(text(tx.read(EVENTS, BILLING, 1))).containsExactly("2 b");
      assertThat(text(tx.read(EVENTS, "audit", 1))).containsExactly("1 a");
    });

    assertThat(events.info().readers())
        .containsExactly(new ReaderInfo("audit", 1, 2), new ReaderInfo(BILLING, 2, 1));
  }

  @Test
  void aReaderIsSetBackAndForth() {
    events.reader(BILLING).read(3);
    events.reader(BILLING).seek(Seek.after(0));
    assertThat(text(events.reader(BILLING).read(1))).containsExactly("1 a");
    events.reader(BILLING).seek(Seek.end());
    assertThat(events.reader(BILLING).read(1).messages()).isEmpty();
    assertThat(refusal(() -> events.reader(BILLING).seek(Seek.after(4))))
        .isEqualTo(POSITION_OUT_OF_RANGE);
    assertThat(events.info().readers()).containsExactly(new ReaderInfo(BILLING, 3, 0));
  }

  @Test
  void aReaderIsMovedInTheTransactionThatReadsOn() {
    events.reader(BILLING).read(3);
    commit(tx -> tx.put(INVOICES, key(1), Bytes.utf8("of the first run")));

    commit(tx -> {
      tx.seek(EVENTS, BILLING, Seek.beginning());
      tx.delete(INVOICES, key(1));
      assertThat(text(tx.read(EVENTS, BILLING, 1))).containsExactly("1 a");
      tx.seek(EVENTS, BILLING, Seek.fromEnd(1));
    });

    assertThat(text(events.reader(BILLING).read(9))).containsExactly("3 c");
    assertThat(store.collections().get(INVOICES, key(1))).isEmpty();
    commit(tx -> tx.seek(EVENTS, "new", Seek.after(0)));
    assertThat(events.info().readers()).contains(new ReaderInfo("new", 0, 3));
  }

  @Test
  void rolledBackOrRefusedAReaderStaysWhereItIs() {
    events.reader(BILLING).read(1);
    StoreTransaction late = store.begin();
    late.seek(EVENTS, BILLING, Seek.end());
    StoreTransaction given = store.begin();
    given.seek(EVENTS, BILLING, Seek.end());
    given.rollback();

    assertThat(refusal(() -> store.begin().seek(EVENTS, BILLING, Seek.after(4))))
        .isEqualTo(POSITION_OUT_OF_RANGE);
    assertThat(text(events.reader(BILLING).read(1))).containsExactly("2 b");
    assertThat(refusal(late::commit)).isEqualTo(CONFLICT);
    assertThat(events.reader(BILLING).position()).isEqualTo(2);
  }

  @Test
  void aRemovedReaderBeginsAnew() {
    events.reader(BILLING).read(3);

    assertThat(events.reader(BILLING).remove()).isTrue();
    assertThat(events.reader(BILLING).remove()).isFalse();
    assertThat(text(events.reader(BILLING).read(1))).containsExactly("1 a");
  }

  @Test
  void ofTwoThatHaveReadTheSameTheFirstWins() {
    StoreTransaction one = store.begin();
    StoreTransaction other = store.begin();
    one.read(EVENTS, BILLING, 2);
    other.read(EVENTS, BILLING, 1);
    other.put(INVOICES, key(1), Bytes.utf8("doubled"));
    one.commit();

    assertThat(refusal(other::commit)).isEqualTo(CONFLICT);
    assertThat(store.collections().get(INVOICES, key(1))).isEmpty();
    assertThat(events.reader(BILLING).position()).isEqualTo(2);
  }

  @Test
  void aValueThatWasReadMustStillHold() {
    commit(tx -> tx.put(INVOICES, key(1), Bytes.utf8("1")));
    StoreTransaction late = store.begin();
    assertThat(late.get(INVOICES, key(1))).contains(Bytes.utf8("1"));
    assertThat(late.get(INVOICES, key(2))).isEmpty();
    late.put(INVOICES, key(1), Bytes.utf8("2"));
    assertThat(late.get(INVOICES, key(1))).contains(Bytes.utf8("2"));
    late.delete(INVOICES, key(1));
    assertThat(late.get(INVOICES, key(1))).isEmpty();
    commit(tx -> tx.put(INVOICES, key(2), Bytes.utf8("x")));

    assertThat(refusal(late::commit)).isEqualTo(CONFLICT);
    assertThat(store.collections().get(INVOICES, key(1))).contains(Bytes.utf8("1"));
  }

  @Test
  void aReadHasNoOutcomeOfItsOwn() {
    var receipt =
        commit(tx -> {
          tx.get(INVOICES, key(1));
          tx.put(INVOICES, key(1), Bytes.utf8("1"));
          tx.read(EVENTS, BILLING, 1);
          assertThat(tx.size()).isEqualTo(1);
        });

    assertThat(receipt.outcomes()).hasSize(1);
  }

  @Test
  void thoseWhoReadUnderOneNameAreGivenEachMessageOnce() {
    events.append(
        IntStream.range(3, 400).mapToObj(i -> event("m" + i)).toList(), CommitDurability.SYNC);
    List<CompletableFuture<List<Long>>> workers =
        IntStream.range(0, 4)
            .mapToObj(worker -> CompletableFuture.supplyAsync(this::readToTheEnd, NEW_THREAD))
            .toList();

    assertThat(workers.stream().flatMap(worker -> worker.join().stream()).sorted())
        .containsExactlyElementsOf(LongStream.rangeClosed(1, 400).boxed().toList());
    assertThat(store.collections().browse(INVOICES, ItemRequest.first(1000)).items()).hasSize(400);
  }

  private List<Long> readToTheEnd() {
    List<Long> positions = new ArrayList<>();
    List<Long> page;
    do {
      page =
          store.transact(tx -> {
            var read = tx.read(EVENTS, BILLING, 7).messages();
            read.forEach(m -> tx.put(INVOICES, key(m.position()), m.message().value()));
            return read.stream().map(StoredTopicMessage::position).toList();
          });
      positions.addAll(page);
    } while (!page.isEmpty());
    return positions;
  }

  @Test
  @Tag("slow")
  void aTopicIsDroppedWhateverTheNumberOfItsReaders() {
    String longest = "n".repeat(limits.maxNameBytes() - 8);
    for (int first = 0; first < 5000; first += 1000) {
      StoreTransaction work = store.begin();
      IntStream.range(first, first + 1000).forEach(i -> work.read(EVENTS, longest + i, 1));
      work.commit();
    }
    assertThat(events.info().readers()).hasSize(5000);

    assertThat(store.topics().drop(EVENTS)).isTrue();
  }

  @Test
  void aSumOfManyWritersIsExact() {
    IntStream.range(0, 100)
        .parallel()
        .forEach(i ->
            store.transact(tx -> {
              int sum = tx.get(INVOICES, key(0)).map(NamedReaderContract::number).orElse(0);
              tx.put(INVOICES, key(0), Bytes.utf8("" + (sum + 1)));
              return sum;
            }));

    assertThat(store.collections().get(INVOICES, key(0))).contains(Bytes.utf8("100"));
  }

  private static int number(Bytes value) {
    return Integer.parseInt(value.toUtf8());
  }
}
