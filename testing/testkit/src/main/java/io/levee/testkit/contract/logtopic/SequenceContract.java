package io.levee.testkit.contract.logtopic;

import static io.levee.store.StoreException.Code.IDENTITY_EXISTS;
import static io.levee.store.StoreException.Code.MESSAGE_HELD;
import static io.levee.store.StoreException.Code.NAME_TOO_LONG;
import static io.levee.store.StoreException.Code.OUT_OF_ORDER_SEQUENCE;
import static io.levee.store.StoreException.Code.TOPIC_MESSAGE_TOO_LARGE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.StoreTransaction;
import io.levee.store.topic.Appended;
import io.levee.store.topic.Topic;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicOptions;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Producers that number their messages: each is appended once, and in its order. */
public abstract class SequenceContract extends LogContractCase {

  private static final String TILL = "till-7";
  private static final BranchId BRANCH = new BranchId(1, Bytes.utf8("g"), Bytes.EMPTY);

  private static TopicMessage numbered(long sequence) {
    return event("t" + sequence).withSequence(TILL, sequence);
  }

  private Appended appendNumbered(long from, long to) {
    List<TopicMessage> all =
        LongStream.rangeClosed(from, to).mapToObj(SequenceContract::numbered).toList();
    return events.append(all, CommitDurability.SYNC);
  }

  @Test
  void branchReportsTheFinalPositionsOfResentMessages() {
    appendNumbered(1, 1);
    StoreTransaction work = store.begin();
    work.append(EVENTS, numbered(2));
    Appended resent = work.append(EVENTS, List.of(numbered(1), numbered(2), numbered(3)));
    store.dtx().prepare(BRANCH, work);
    append(events, "overtakes");

    store.dtx().commit(BRANCH);

    assertThat(all(events)).containsExactly("1 t1", "2 overtakes", "3 t2", "4 t3");
    assertThat(List.of(resent.position(0), resent.position(1), resent.position(2)))
        .containsExactly(1L, 3L, 4L);
  }

  @Test
  void aRepetitionIsLeftOutAndAnsweredWithThePositionThatItGot() {
    append(events, "a");
    assertThat(events.append(numbered(41))).isEqualTo(2);
    append(events, "b");
    assertThat(events.append(numbered(42))).isEqualTo(4);

    assertThat(events.append(numbered(41))).isEqualTo(2);
    assertThat(events.append(numbered(42))).isEqualTo(4);
    reopenWithEvents();
    assertThat(events.append(numbered(41))).isEqualTo(2);
    assertThat(events.append(numbered(40))).as("a position that nobody knows").isZero();
    assertThat(all(events)).containsExactly("1 a", "2 t41", "3 b", "4 t42");
  }

  @Test
  void ofABatchThatIsSentAgainOnlyWhatIsMissingIsAppended() {
    appendNumbered(1, 3);
    append(events, "a");
    Appended appended = appendNumbered(2, 6);

    assertThat(all(events)).containsExactly("1 t1", "2 t2", "3 t3", "4 a", "5 t4", "6 t5", "7 t6");
    assertThat(appended.repeated()).containsOnlyKeys(0, 1).containsEntry(0, 2L);
    assertThat(LongStream.range(0, 5).map(i -> appended.position((int) i)))
        .containsExactly(2L, 3L, 5L, 6L, 7L);
    assertThat(appendNumbered(1, 6).repeated()).hasSize(6).containsEntry(5, 7L);
    assertThat(events.info().last()).isEqualTo(7);
  }

  @Test
  void aProducerThatWasStartedAgainGoesOnBehindItsLastMessage() {
    assertThat(events.lastProducerSequence(TILL)).isEmpty();
    appendNumbered(7, 9);
    events.removeBefore(4);
    reopenWithEvents();

    assertThat(events.lastProducerSequence(TILL)).hasValue(9);
    assertThat(events.lastProducerSequence("till-8")).isEmpty();
    assertThat(events.append(numbered(9))).as("a message that is gone").isEqualTo(3);
    assertThat(events.append(numbered(10))).isEqualTo(4);
  }

  @Test
  void nothingIsLostThatWasRefusedBefore() {
    store.topics().alter(EVENTS, TopicOptions.KEEP_ALL.takingMessagesUpTo(9));
    TopicMessage large = event("more than nine").withSequence(TILL, 2);
    List<CompletableFuture<Appended>> sent =
        List.of(numbered(1), large, numbered(3), numbered(4)).stream()
            .map(message -> events.appendAsync(List.of(message), CommitDurability.SYNC))
            .toList();

    assertThat(sent.get(0).join().first()).isEqualTo(1);
    assertThat(refusal(sent.get(1)::join)).isEqualTo(TOPIC_MESSAGE_TOO_LARGE);
    assertThat(refusal(sent.get(2)::join)).isEqualTo(OUT_OF_ORDER_SEQUENCE);
    assertThat(refusal(sent.get(3)::join)).isEqualTo(OUT_OF_ORDER_SEQUENCE);
    appendNumbered(2, 4);
    assertThat(all(events)).containsExactly("1 t1", "2 t2", "3 t3", "4 t4");
  }

  @Test
  void aTransactionCountsOnWhatItAppendsAndOneThatIsRefusedDoesNotCount() {
    StoreTransaction cancelled = store.begin();
    cancelled.append(EVENTS, numbered(1));
    cancelled.rollback();
    assertThat(refusalOf(tx -> tx.append(EVENTS, List.of(numbered(1), numbered(3)))))
        .isEqualTo(OUT_OF_ORDER_SEQUENCE);
    assertThat(events.lastProducerSequence(TILL)).isEmpty();

    commit(tx -> {
      tx.append(EVENTS, numbered(1));
      tx.append(EVENTS, List.of(numbered(1), event("a"), numbered(2)));
    });

    assertThat(all(events)).containsExactly("1 t1", "2 a", "3 t2");
  }

  @Test
  void anotherTopicAndAnotherProducerCountForThemselves() {
    Topic bills = store.topics().create("bills", TopicOptions.KEEP_ALL);
    appendNumbered(1, 2);
    bills.append(numbered(17));
    events.append(event("a").withSequence("till", 5));

    assertThat(bills.lastProducerSequence(TILL)).hasValue(17);
    assertThat(events.lastProducerSequence(TILL)).hasValue(2);
    store.topics().drop(EVENTS);
    events = store.topics().create(EVENTS, TopicOptions.KEEP_ALL);
    assertThat(events.lastProducerSequence(TILL)).isEmpty();
    assertThat(events.append(numbered(1))).isEqualTo(1);
    assertThat(bills.append(numbered(17))).isEqualTo(1);
  }

  @Test
  void aRepetitionIsKnownBeforeItsIdentityIsLookedAt() {
    TopicMessage named = numbered(1).withIdentity("evt");
    events.append(named);

    assertThat(events.append(named)).isEqualTo(1);
    assertThat(refusal(() -> events.append(numbered(2).withIdentity("evt"))))
        .isEqualTo(IDENTITY_EXISTS);
    assertThat(events.append(numbered(2))).isEqualTo(2);
    assertThat(events.find(1).orElseThrow().message()).isEqualTo(named);
  }

  @Test
  void aBranchHoldsTheProducerUntilItsOutcomeIsKnown() {
    appendNumbered(1, 2);
    prepare(numbered(2), numbered(3));
    reopenWithEvents();
    assertThat(refusal(() -> events.append(numbered(3)))).isEqualTo(MESSAGE_HELD);
    events.append(event("a").withSequence("till-8", 1));

    store.dtx().commit(BRANCH);
    assertThat(events.append(numbered(3))).isEqualTo(4);
    prepare(numbered(4), numbered(5));
    store.dtx().rollback(BRANCH);
    assertThat(events.lastProducerSequence(TILL)).hasValue(3);
    assertThat(events.append(numbered(4))).isEqualTo(5);
    assertThat(all(events)).containsExactly("1 t1", "2 t2", "3 a", "4 t3", "5 t4");
  }

  private void prepare(TopicMessage one, TopicMessage other) {
    StoreTransaction work = store.begin();
    work.append(EVENTS, one);
    work.append(EVENTS, other);
    store.dtx().prepare(BRANCH, work);
  }

  @Test
  void numbersAndNamesThatMakeNoSenseAreMistakesOfTheirCaller() {
    String longest = "p".repeat(limits.maxNameBytes());
    events.append(event("a").withSequence(longest, 0));
    assertThat(refusal(() -> events.append(event("a").withSequence(longest + "p", 0))))
        .isEqualTo(NAME_TOO_LONG);
    assertThatIllegalArgumentException().isThrownBy(() -> event("a").withSequence("", 0));
    assertThatIllegalArgumentException().isThrownBy(() -> numbered(-1));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> numbered(1).withDeduplicationKey(Bytes.utf8("k")));
  }
}
