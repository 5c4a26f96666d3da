package io.levee.testkit.contract.xa;

import static io.levee.store.StoreException.Code.BRANCH_IN_DOUBT;
import static io.levee.store.StoreException.Code.CONFLICT;
import static io.levee.store.StoreException.Code.IDENTITY_EXISTS;
import static io.levee.store.StoreException.Code.MESSAGE_HELD;
import static io.levee.store.StoreException.Code.NOT_IN_BRANCH;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.DtxStore.Vote;
import io.levee.store.Receipt.Outcome;
import io.levee.store.Receipt.Status;
import io.levee.store.StoreTransaction;
import io.levee.store.topic.ConsumerGroup;
import io.levee.store.topic.Delivery;
import io.levee.store.topic.GroupOptions;
import io.levee.store.topic.Seek;
import io.levee.store.topic.Topic;
import io.levee.store.topic.TopicOptions;
import io.levee.testkit.StoreText;
import io.levee.testkit.contract.logtopic.LogContractCase;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Collections and topics that keep their messages take part in distributed transactions. */
public abstract class BranchEffectContract extends LogContractCase {

  private static final BranchId ONE = new BranchId(1, Bytes.utf8("g"), Bytes.utf8("one"));
  private static final BranchId TWO = new BranchId(1, Bytes.utf8("g"), Bytes.utf8("two"));
  private static final String STOCK = "stock";
  private static final Bytes TEA = Bytes.utf8("tea");
  private static final Bytes MILK = Bytes.utf8("milk");

  private ConsumerGroup mailer;
  private Delivery first;

  @BeforeEach
  void fill() {
    append(events, "a", "b", "c");
    store.collections().declare(STOCK);
    commit(tx -> tx.put(STOCK, TEA, Bytes.utf8("41")));
    mailer = events.createGroup("mailer", GroupOptions.withAckDeadlineMillis(1000));
    first = mailer.poll(1).messages().get(0);
  }

  private void prepareAll() {
    prepare(
        ONE,
        tx -> {
          assertThat(tx.get(STOCK, TEA)).contains(Bytes.utf8("41"));
          assertThat(text(tx.read(EVENTS, BILLING, 2))).containsExactly("1 a", "2 b");
          tx.put(STOCK, TEA, Bytes.utf8("40"));
          tx.delete(STOCK, MILK);
          tx.append(EVENTS, List.of(event("d").withIdentity("evt"), event("e")));
          tx.acknowledge(first);
        });
  }

  @Test
  void everythingHappensAtTheCommitAlsoAfterReopening() {
    String before = StoreText.describe(store);
    prepareAll();
    assertThat(StoreText.describe(store)).endsWith(before.substring(before.indexOf("collection")));
    assertThat(all(events)).hasSize(3);
    reopenWithEvents();

    assertThat(store.dtx().commit(ONE).outcomes())
        .extracting(Outcome::status)
        .containsExactly(Status.APPLIED, Status.ABSENT, Status.APPLIED, Status.APPLIED);

    assertThat(store.collections().get(STOCK, TEA)).contains(Bytes.utf8("40"));
    assertThat(all(events)).containsExactly("1 a", "2 b", "3 c", "4 d", "5 e");
    assertThat(events.find("evt").map(LogContractCase::text)).contains("4 d");
    assertThat(events.reader(BILLING).position()).isEqualTo(2);
    assertThat(events.group("mailer").info().inFlight()).isZero();
  }

  @Test
  void rolledBackNothingHappens() {
    String before = StoreText.describe(store);
    prepareAll();
    reopenWithEvents();
    store.dtx().rollback(ONE);

    assertThat(StoreText.describe(store)).isEqualTo(before);
    assertThat(events.append(event("free again").withIdentity("evt"))).isEqualTo(4);
  }

  @Test
  void whatABranchWillChangeIsHeldAlsoAfterReopening() {
    prepareAll();
    reopenWithEvents();

    assertThat(refusalOf(tx -> tx.put(STOCK, TEA, TEA))).isEqualTo(MESSAGE_HELD);
    assertThat(refusalOf(tx -> tx.delete(STOCK, MILK))).isEqualTo(MESSAGE_HELD);
    assertThat(refusal(() -> events.append(event("x").withIdentity("evt"))))
        .isEqualTo(MESSAGE_HELD);
    assertThat(refusal(() -> events.reader(BILLING).read(1))).isEqualTo(MESSAGE_HELD);
    assertThat(refusal(() -> events.reader(BILLING).seek(Seek.end()))).isEqualTo(MESSAGE_HELD);
    ConsumerGroup again = events.group("mailer");
    assertThat(refusal(() -> again.acknowledge(first))).isEqualTo(MESSAGE_HELD);
    assertThat(refusal(() -> again.startAt(Seek.beginning()))).isEqualTo(MESSAGE_HELD);
    clock.advance(Duration.ofSeconds(1));
    assertThat(again.poll(1).messages()).isEmpty();
    assertThat(refusal(() -> store.collections().remove(STOCK))).isEqualTo(BRANCH_IN_DOUBT);
    assertThat(refusal(() -> store.topics().drop(EVENTS))).isEqualTo(BRANCH_IN_DOUBT);
    assertThat(refusal(() -> prepare(TWO, tx -> tx.put(STOCK, TEA, TEA)))).isEqualTo(MESSAGE_HELD);
    assertThat(append(events, "others go on")).isEqualTo(4);
    store.dtx().commit(ONE);
    assertThat(store.topics().drop(EVENTS)).isTrue();
  }

  @Test
  void aReaderIsMovedAndAMessageIsSettledByItsPositionAtTheCommit() {
    prepare(
        ONE,
        tx -> {
          tx.seek(EVENTS, BILLING, Seek.after(1));
          assertThat(text(tx.read(EVENTS, BILLING, 1))).containsExactly("2 b");
          tx.seek(EVENTS, BILLING, Seek.end());
          assertThat(tx.acknowledge(EVENTS, "mailer", List.of(1L, 2L))).isEqualTo(1);
        });
    reopenWithEvents();
    assertThat(events.reader(BILLING).position()).isZero();
    assertThat(refusal(() -> events.reader(BILLING).read(1))).isEqualTo(MESSAGE_HELD);
    assertThat(refusal(() -> events.group("mailer").acknowledge(List.of(1L))))
        .isEqualTo(MESSAGE_HELD);

    store.dtx().commit(ONE);

    assertThat(events.reader(BILLING).position()).isEqualTo(3);
    assertThat(events.group("mailer").info().inFlight()).isZero();
  }

  @Test
  void whatTopicAndGroupLetGoMeanwhileKeepsNoBranchFromItsCommit() {
    prepare(
        ONE,
        tx -> {
          tx.put(STOCK, MILK, TEA);
          tx.acknowledge(first);
        });
    events.removeBefore(2);
    assertThat(mailer.poll(1).lapsed()).isEqualTo(1);
    assertThat(mailer.drop()).isTrue();

    assertThat(store.dtx().commit(ONE).outcomes())
        .extracting(Outcome::status)
        .containsExactly(Status.APPLIED, Status.ABSENT);
    assertThat(store.collections().get(STOCK, MILK)).contains(TEA);
  }

  @Test
  void whatHasBecomeFalseIsNotPromised() {
    StoreTransaction late = store.begin();
    late.get(STOCK, TEA);
    late.put(STOCK, MILK, TEA);
    commit(tx -> tx.put(STOCK, TEA, Bytes.utf8("1")));

    assertThat(refusal(() -> store.dtx().prepare(ONE, late))).isEqualTo(CONFLICT);
    assertThat(
            refusal(() ->
                prepare(
                    ONE,
                    tx -> {
                      tx.append(EVENTS, event("x").withIdentity("twice"));
                      tx.append(EVENTS, event("y").withIdentity("twice"));
                    })))
        .isEqualTo(IDENTITY_EXISTS);
    assertThat(refusal(() -> prepare(ONE, tx -> tx.expectLast(EVENTS, 3))))
        .isEqualTo(NOT_IN_BRANCH);
    assertThat(store.dtx().find(ONE)).isEmpty();
  }

  @Test
  void aBranchThatHasOnlyReadValuesHasNothingToCommit() {
    assertThat(prepare(ONE, tx -> tx.get(STOCK, TEA))).isEqualTo(Vote.READ_ONLY);
    commit(tx -> tx.put(STOCK, TEA, TEA));
  }

  @Test
  void severalBranchesDecideFromOneValueWhichStaysUntilTheLastHasEnded() {
    prepare(
        ONE,
        tx -> {
          tx.get(STOCK, TEA);
          tx.put(STOCK, MILK, TEA);
        });
    prepare(
        TWO,
        tx -> {
          tx.get(STOCK, TEA);
          tx.put(STOCK, Bytes.utf8("rum"), TEA);
        });
    BranchId three = new BranchId(1, Bytes.utf8("g"), Bytes.utf8("three"));
    assertThat(refusal(() -> prepare(three, tx -> tx.get(STOCK, MILK)))).isEqualTo(MESSAGE_HELD);
    store.dtx().commit(ONE);
    reopenWithEvents();

    assertThat(refusalOf(tx -> tx.put(STOCK, TEA, MILK))).isEqualTo(MESSAGE_HELD);
    store.dtx().rollback(TWO);
    commit(tx -> tx.put(STOCK, TEA, MILK));
  }

  @Test
  void anOperatorSeesWhatABranchWillDo() {
    prepareAll();

    assertThat(store.dtx().operations(ONE, -1, 100).items())
        .extracting(each -> each.kind() + " " + each.place() + " " + each.bytes())
        .containsExactly(
            "EXPECT stock 3",
            "READ events 0",
            "PUT stock 5",
            "DELETE stock 4",
            "APPEND events 2",
            "ACKNOWLEDGE_DELIVERY events 0");
  }

  @Test
  void aDeduplicationKeyThatABranchHoldsIsNotTakenByOthers() {
    store.topics().create("once", TopicOptions.KEEP_ALL.deduplicatingMillis(1000));
    Bytes key = Bytes.utf8("r11");
    prepare(ONE, tx -> tx.append("once", event("a").withDeduplicationKey(key)));
    reopenWithEvents();

    Topic again = store.topics().get("once");
    assertThat(refusal(() -> again.append(event("b").withDeduplicationKey(key))))
        .isEqualTo(MESSAGE_HELD);
    store.dtx().commit(ONE);
    assertThat(again.append(event("b").withDeduplicationKey(key))).isEqualTo(1);
    assertThat(all(again)).containsExactly("1 a");
  }
}
