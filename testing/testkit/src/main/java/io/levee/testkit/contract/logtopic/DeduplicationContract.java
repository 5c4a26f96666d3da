package io.levee.testkit.contract.logtopic;

import static io.levee.store.StoreException.Code.NAME_TOO_LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.StoreTransaction;
import io.levee.store.topic.Appended;
import io.levee.store.topic.Topic;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicOptions;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Topics that keep out what was appended a short while ago. */
public abstract class DeduplicationContract extends LogContractCase {

  private static final String PAYMENTS = "payments";
  private static final TopicOptions FIVE_MINUTES =
      TopicOptions.KEEP_ALL.deduplicatingMillis(300_000);

  private Topic payments;

  @BeforeEach
  void createPayments() {
    payments = store.topics().create(PAYMENTS, FIVE_MINUTES);
  }

  private static TopicMessage payment(String id, String value) {
    return event(value).withDeduplicationKey(Bytes.utf8(id));
  }

  @Test
  void aRepetitionIsLeftOutAndSpendsNoPosition() {
    assertThat(payments.append(payment("p1", "10"))).isEqualTo(1);
    assertThat(payments.append(payment("p1", "20"))).isEqualTo(1);
    assertThat(payments.append(payment("p2", "30"))).isEqualTo(2);
    assertThat(all(payments)).containsExactly("1 10", "2 30");
  }

  @Test
  void branchReportsPositionsAndDuplicatesAfterItsSecondPhase() {
    BranchId branch = new BranchId(1, Bytes.utf8("g"), Bytes.EMPTY);
    payments.append(payment("p1", "a"));
    StoreTransaction work = store.begin();
    Appended appended =
        work.append(
            PAYMENTS,
            List.of(
                event("no key"),
                payment("p1", "b"),
                payment("p2", "c"),
                payment("p2", "d"),
                event("no key")));
    Appended onlyDuplicate = work.append(PAYMENTS, payment("p2", "e"));
    store.dtx().prepare(branch, work);
    payments.append(event("overtakes"));
    assertThatIllegalStateException().isThrownBy(appended::first);

    store.dtx().commit(branch);

    assertThat(all(payments)).containsExactly("1 a", "2 overtakes", "3 no key", "4 c", "5 no key");
    assertThat(IntStream.range(0, 5).mapToLong(appended::position))
        .containsExactly(3L, 1L, 4L, 4L, 5L);
    assertThat(appended.last()).isEqualTo(5);
    assertThat(appended.repeated()).containsOnlyKeys(1, 3);
    assertThat(onlyDuplicate.first()).isZero();
    assertThat(onlyDuplicate.position(0)).isEqualTo(4);
  }

  @Test
  void rolledBackBranchHasNoPositionsEvenIfItsIdIsUsedAgain() {
    BranchId branch = new BranchId(1, Bytes.utf8("g"), Bytes.EMPTY);
    StoreTransaction first = store.begin();
    Appended rolledBack = first.append(PAYMENTS, payment("p1", "a"));
    store.dtx().prepare(branch, first);
    store.dtx().rollback(branch);
    StoreTransaction second = store.begin();
    Appended forced = second.append(PAYMENTS, payment("p1", "b"));
    store.dtx().prepare(branch, second);

    store.dtx().forceCommit(branch, receipt -> {});

    assertThat(forced.first()).isEqualTo(1);
    assertThatIllegalStateException().isThrownBy(rolledBack::first);
  }

  @Test
  void ofSeveralTheOthersAreAppended() {
    payments.append(payment("p1", "a"));

    Appended appended =
        payments.append(
            List.of(
                event("no key"),
                payment("p1", "b"),
                payment("p2", "c"),
                payment("p2", "d"),
                event("no key")),
            CommitDurability.SYNC);

    assertThat(all(payments)).containsExactly("1 a", "2 no key", "3 c", "4 no key");
    assertThat(appended.repeated()).containsOnlyKeys(1, 3).containsEntry(1, 1L);
    assertThat(IntStream.range(0, 5).mapToObj(appended::position))
        .containsExactly(2L, 1L, 3L, 3L, 4L);
    assertThat(appended.first()).isEqualTo(2);
    assertThat(appended.last()).isEqualTo(4);
  }

  @Test
  void theTimeIsCountedFromTheOneThatStands() {
    payments.append(payment("p1", "a"));
    advance(299_999);
    payments.append(payment("p1", "b"));
    advance(1);
    payments.append(payment("p1", "c"));
    payments.append(payment("p1", "d"));

    assertThat(all(payments)).containsExactly("1 a", "2 c");
  }

  @Test
  void aMessageThatWentStillKeepsOutItsRepetitions() {
    store.topics().alter(PAYMENTS, FIVE_MINUTES.retainingMessages(1));
    payments.append(payment("p1", "a"));
    payments.append(payment("p2", "b"));
    reopen();
    payments = store.topics().get(PAYMENTS);

    assertThat(payments.append(payment("p1", "again"))).isEqualTo(1);
    assertThat(all(payments)).containsExactly("2 b");
  }

  @Test
  void ofTwoTransactionsOnlyTheFirstAppends() {
    StoreTransaction one = store.begin();
    StoreTransaction other = store.begin();
    one.append(PAYMENTS, payment("p1", "one"));
    final Appended repeated = other.append(PAYMENTS, payment("p1", "other"));
    one.commit();
    other.commit();

    assertThat(all(payments)).containsExactly("1 one");
    assertThat(repeated.first()).isZero();
    assertThat(repeated.position(0)).isEqualTo(1);
  }

  @Test
  void aTopicThatDoesNotLookForRepetitionsHasThem() {
    events.append(payment("p1", "a"));
    events.append(payment("p1", "b"));

    assertThat(all(events)).containsExactly("1 a", "2 b");
    assertThat(events.find(2).orElseThrow().message()).isEqualTo(payment("p1", "b"));
  }

  @Test
  void keysAreHeldToTheLimitOfNames() {
    payments.append(payment("k".repeat(limits.maxNameBytes()), "a"));

    assertThat(refusal(() -> payments.append(payment("k".repeat(limits.maxNameBytes() + 1), "a"))))
        .isEqualTo(NAME_TOO_LONG);
  }
}
