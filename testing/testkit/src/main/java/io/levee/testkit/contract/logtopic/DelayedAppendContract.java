package io.levee.testkit.contract.logtopic;

import static io.levee.store.StoreException.Code.IDENTITY_EXISTS;
import static io.levee.store.StoreException.Code.MESSAGE_HELD;
import static io.levee.store.StoreException.Code.NAME_TOO_LONG;
import static io.levee.store.StoreException.Code.NOT_A_TOPIC;
import static io.levee.store.StoreException.Code.TOPIC_MESSAGE_TOO_LARGE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.Page;
import io.levee.store.Receipt.Outcome;
import io.levee.store.Receipt.Status;
import io.levee.store.StoreMetrics.Volume;
import io.levee.store.StoreTransaction;
import io.levee.store.topic.Appended;
import io.levee.store.topic.ConsumerGroup;
import io.levee.store.topic.DelayedAppend;
import io.levee.store.topic.DelayedMessage;
import io.levee.store.topic.GroupOptions;
import io.levee.store.topic.Seek;
import io.levee.store.topic.Topic;
import io.levee.store.topic.TopicOptions;
import io.levee.store.topic.TopicPage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Messages that a topic has later. */
public abstract class DelayedAppendContract extends LogContractCase {

  private static final BranchId BRANCH = new BranchId(1, Bytes.utf8("g"), Bytes.EMPTY);

  private DelayedAppend delay(String value, long millis) {
    return events.appendAt(event(value), clock.millis() + millis);
  }

  private List<String> delayed() {
    return events.delayed(100).items().stream()
        .map(each -> each.message().value().toUtf8())
        .toList();
  }

  @Test
  void aMessageThatIsAppendedNowIsAppendedOnce() {
    DelayedAppend due = delay("due", 100);
    DelayedAppend later =
        events.appendAt(event("later").withIdentity("l"), clock.millis() + 10_000);
    advance(100);

    assertThat(commit(tx -> List.of(due, later, later).forEach(tx::appendNow)).outcomes())
        .map(Outcome::status)
        .containsExactly(Status.ABSENT, Status.APPLIED, Status.ABSENT);

    assertThat(all(events)).containsExactly("1 due", "2 later");
    advance(10_000);
    reopenWithEvents();
    assertThat(all(events)).containsExactly("1 due", "2 later");
    assertThat(events.find("l")).isPresent();
    assertThat(delayed()).isEmpty();
  }

  @Test
  void aDelayedMessageGetsItsPositionWhenItIsDue() {
    append(events, "a");
    delay("later", 10_000);
    append(events, "b");
    advance(9_999);
    assertThat(all(events)).containsExactly("1 a", "2 b");
    assertThat(events.find(3)).isEmpty();

    advance(1);
    assertThat(all(events)).containsExactly("1 a", "2 b", "3 later");
    assertThat(events.find(3).orElseThrow().appendedAtMillis()).isEqualTo(clock.millis());
    assertThat(append(events, "c")).isEqualTo(4);
  }

  @Test
  void delayedMessagesComeInTheOrderOfTheirDueTimesAndBeforeWhatIsAppendedFromThenOn() {
    delay("third", 300);
    delay("first", 100);
    delay("second", 200);
    delay("second as well", 200);
    delay("at once", -5_000);
    assertThat(all(events)).containsExactly("1 at once");

    advance(250);
    append(events, "now");
    assertThat(all(events))
        .containsExactly("1 at once", "2 first", "3 second", "4 second as well", "5 now");
    assertThat(delayed()).containsExactly("third");
  }

  @Test
  void aRestartNeitherLosesNorRepeatsThem() {
    delay("due while it was closed", 100);
    delay("due later", 200);
    store.close();
    advance(150);
    reopenWithEvents();
    assertThat(all(events)).containsExactly("1 due while it was closed");
    reopenWithEvents();
    assertThat(delayed()).containsExactly("due later");
    assertThat(events.info().last()).isEqualTo(1);
    store.close(); // or housekeeping may append it before the restart
    advance(150);
    reopenWithEvents();
    assertThat(all(events)).containsExactly("1 due while it was closed", "2 due later");
  }

  @Test
  void aDelayedMessageIsCancelledByWhatItWasGivenAlsoAfterARestart() {
    DelayedAppend one = delay("one", 100);
    DelayedAppend other = delay("other", 100);
    reopenWithEvents();

    assertThat(events.cancel(new DelayedAppend(EVENTS, one.dueAtMillis(), one.number()))).isTrue();
    assertThat(events.cancel(one)).isFalse();
    advance(100);
    assertThat(all(events)).containsExactly("1 other");
    assertThat(events.cancel(other)).isFalse();
    assertThatIllegalArgumentException()
        .isThrownBy(() -> events.cancel(new DelayedAppend("bills", 1, 1)));
  }

  @Test
  void delayingAndCancellingArePartOfATransaction() {
    StoreTransaction cancelled = store.begin();
    cancelled.appendAt(EVENTS, event("never"), clock.millis());
    cancelled.rollback();
    DelayedAppend reminder = delay("reminder", 100);
    List<DelayedAppend> next = new ArrayList<>();

    commit(tx -> {
      tx.append(EVENTS, event("paid"));
      tx.cancel(reminder);
      next.add(tx.appendAt(EVENTS, event("ship"), clock.millis() + 50));
    });

    Consumer<StoreTransaction> inVain =
        tx -> {
          tx.cancel(next.get(0));
          tx.append("unknown", event("a"));
        };
    assertThat(refusalOf(inVain)).isEqualTo(NOT_A_TOPIC);
    assertThat(statusOf(tx -> tx.cancel(reminder))).isEqualTo(Status.ABSENT);
    advance(100);
    assertThat(all(events)).containsExactly("1 paid", "2 ship");
  }

  @Test
  void theIdentityOfADelayedMessageIsTakenAtOnce() {
    long due = clock.millis() + 100;
    DelayedAppend first = events.appendAt(event("a").withIdentity("evt"), due);
    assertThat(refusal(() -> events.appendAt(event("b").withIdentity("evt"), due)))
        .isEqualTo(IDENTITY_EXISTS);
    assertThat(refusal(() -> events.append(event("b").withIdentity("evt"))))
        .isEqualTo(IDENTITY_EXISTS);
    assertThat(events.find("evt")).isEmpty();
    reopenWithEvents();
    assertThat(events.findDelayed("evt"))
        .contains(new DelayedMessage(first, event("a").withIdentity("evt")));

    events.cancel(first);
    assertThat(events.findDelayed("evt")).isEmpty();
    events.appendAt(event("c").withIdentity("evt"), due);
    advance(100);
    assertThat(events.find("evt").map(LogContractCase::text)).contains("1 c");
    assertThat(events.findDelayed("evt")).isEmpty();
    assertThat(refusal(() -> events.appendAt(event("d").withIdentity("evt"), due)))
        .isEqualTo(IDENTITY_EXISTS);
  }

  @Test
  void whoWaitsIsGivenThemWhenTheyAreDue() {
    ConsumerGroup group = events.createGroup("workers", GroupOptions.withAckDeadlineMillis(60_000));
    delay("a", 20);
    CompletableFuture<Boolean> waiting = blocked(() -> events.await(0, 60_000));
    advance(20);

    assertThat(waiting.join()).isTrue();
    assertThat(group.poll(1).messages()).hasSize(1);
    delay("b", 20);
    advance(20);
    assertThat(events.reader(BILLING).read(9).messages()).hasSize(2);
    delay("c", 20);
    advance(20);
    commit(tx -> assertThat(text(tx.read(EVENTS, BILLING, 9))).containsExactly("3 c"));
  }

  @Test
  void theyAreCountedApartAndGoWithTheirTopic() {
    events.append(event("held").withKey(Bytes.utf8("k")));
    delay("later", 100);
    events.appendAt(event("much later").withIdentity("evt"), clock.millis() + 200);
    reopenWithEvents();

    assertThat(events.info().delayed()).isEqualTo(new Volume(2, 15));
    assertThat(events.info().bytes()).isEqualTo(5);
    assertThat(held()).containsExactly(3L, 20L);
    advance(100);
    assertThat(all(events)).hasSize(2);
    assertThat(events.info().delayed()).isEqualTo(new Volume(1, 10));
    assertThat(held()).containsExactly(3L, 20L);

    store.topics().drop(EVENTS);
    assertThat(store.diskUse(9).holders()).allMatch(holder -> holder.collection().isEmpty());
    events = store.topics().create(EVENTS, TopicOptions.KEEP_ALL);
    advance(100);
    assertThat(all(events)).isEmpty();
    assertThat(events.append(event("free").withIdentity("evt"))).isEqualTo(1);
  }

  /** How many messages the topic has on disk, and their bytes. */
  private List<Long> held() {
    return store.diskUse(9).holders().stream()
        .filter(holder -> holder.collection().equals(Optional.of(EVENTS)))
        .flatMap(holder -> List.of(holder.count(), holder.bytes()).stream())
        .toList();
  }

  @Test
  void whatTheTopicDoesNotKeepAnyMoreLapses() {
    for (String value : List.of("a", "b", "too large by then")) {
      delay(value, 100);
    }
    store.topics().alter(EVENTS, TopicOptions.KEEP_ALL.retainingMessages(2).takingMessagesUpTo(5));
    advance(100);

    TopicPage page = events.read(Seek.after(0), 9);
    assertThat(page.lapsed()).isEqualTo(1);
    assertThat(text(page)).containsExactly("2 b", "3 too large by then");
  }

  /** A delayed message under a deduplication key. */
  private void delayOnce(String value, String key, long millis) {
    events.appendAt(
        event(value).withIdentity(value).withDeduplicationKey(Bytes.utf8(key)),
        clock.millis() + millis);
  }

  @Test
  void whetherItIsARepetitionIsFoundOutWhenItIsDue() {
    store.topics().alter(EVENTS, TopicOptions.KEEP_ALL.deduplicatingMillis(100));
    delayOnce("first", "k", 10);
    delayOnce("repeats the first", "k", 10);
    delayOnce("repeats what came before it", "other", 20);
    delayOnce("long after", "k", 110);
    assertThat(events.append(event("now").withDeduplicationKey(Bytes.utf8("other")))).isEqualTo(1);

    advance(50);
    assertThat(all(events)).containsExactly("1 now", "2 first");
    assertThat(events.append(event("now").withDeduplicationKey(Bytes.utf8("k")))).isEqualTo(2);
    assertThat(events.info().delayed()).isEqualTo(new Volume(1, 10));
    assertThat(events.append(event("its name is free").withIdentity("repeats the first")))
        .isEqualTo(3);
    advance(100);
    reopenWithEvents();
    assertThat(all(events))
        .containsExactly("1 now", "2 first", "3 its name is free", "4 long after");
  }

  @Test
  void ofADelayedMessageAndOneThatABranchPromisedOneIsAppended() {
    store.topics().alter(EVENTS, TopicOptions.KEEP_ALL.deduplicatingMillis(1000));
    delayOnce("delayed", "k", 10);
    StoreTransaction work = store.begin();
    Appended promised =
        work.append(EVENTS, event("promised").withDeduplicationKey(Bytes.utf8("k")));
    work.append(EVENTS, event("another").withDeduplicationKey(Bytes.utf8("l")));
    store.dtx().prepare(BRANCH, work);
    advance(10);
    assertThat(all(events)).containsExactly("1 delayed");

    store.dtx().commit(BRANCH);

    assertThat(all(events)).containsExactly("1 delayed", "2 another");
    assertThat(promised.repeated()).containsOnlyKeys(0).containsValue(1L);
  }

  @Test
  void theyAreListedInPages() {
    for (int i = 0; i < 5; i++) {
      delay("d" + i, 100 + i / 2);
    }
    Page<DelayedMessage> first = events.delayed(2);
    assertThat(first.more()).isTrue();
    Page<DelayedMessage> rest = events.delayedAfter(first.items().get(1).append(), 9);

    assertThat(rest.more()).isFalse();
    assertThat(rest.items())
        .extracting(each -> each.message().value().toUtf8())
        .containsExactly("d2", "d3", "d4");
    assertThat(rest.items().get(0).append().dueAtMillis()).isEqualTo(clock.millis() + 101);
    assertThatIllegalArgumentException().isThrownBy(() -> events.delayed(0));
  }

  @Test
  void whatATopicWouldNotTakeIsRefusedAtOnce() {
    Topic small = store.topics().create("small", TopicOptions.KEEP_ALL.takingMessagesUpTo(3));
    assertThat(refusal(() -> small.appendAt(event("four"), 0))).isEqualTo(TOPIC_MESSAGE_TOO_LARGE);
    String longer = "n".repeat(limits.maxNameBytes() + 1);
    assertThat(refusal(() -> small.appendAt(event("").withIdentity(longer), 0)))
        .isEqualTo(NAME_TOO_LONG);
    assertThat(refusalOf(tx -> tx.appendAt("unknown", event("a"), 0))).isEqualTo(NOT_A_TOPIC);
    assertThatIllegalArgumentException().isThrownBy(() -> events.appendAt(event("a"), -1));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> events.appendAt(event("a").withSequence("p", 1), 0));
    Bytes longerKey = Bytes.utf8(longer);
    assertThat(refusal(() -> events.appendAt(event("a").withDeduplicationKey(longerKey), 0)))
        .isEqualTo(NAME_TOO_LONG);
  }

  private void prepare(Consumer<StoreTransaction> operations) {
    prepare(BRANCH, operations);
  }

  private void prepareBoth(DelayedAppend reminder) {
    prepare(tx -> {
      tx.cancel(reminder);
      tx.appendAt(EVENTS, event("ship").withIdentity("next"), clock.millis() + 50);
      tx.cancel(tx.appendAt(EVENTS, event("never"), clock.millis() + 50));
      tx.cancel(new DelayedAppend(EVENTS, 7, 7));
    });
  }

  @Test
  void aBranchAppendsLaterAndTakesBackWhenItIsCommitted() {
    prepareBoth(delay("reminder", 100));
    assertThat(store.dtx().operations(BRANCH, -1, 9).items())
        .extracting(each -> each.kind() + " " + each.place() + " " + each.bytes())
        .containsExactly(
            "CANCEL_DELAYED events 8",
            "APPEND_LATER events 4",
            "APPEND_LATER events 5",
            "CANCEL_DELAYED events 0",
            "CANCEL_DELAYED events 0");
    reopenWithEvents();
    delay("numbers are not given again", 50);
    advance(200);
    assertThat(all(events)).containsExactly("1 numbers are not given again");

    assertThat(store.dtx().commit(BRANCH).outcomes())
        .extracting(Outcome::status)
        .containsExactly(
            Status.APPLIED, Status.APPLIED, Status.APPLIED, Status.APPLIED, Status.ABSENT);

    assertThat(all(events)).containsExactly("1 numbers are not given again", "2 ship");
    assertThat(events.find("next").map(LogContractCase::text)).contains("2 ship");
  }

  @Test
  void rolledBackADelayedMessageComesWhenItIsDueOrAtOnce() {
    DelayedAppend early = events.appendAt(event("early").withIdentity("e"), clock.millis() + 100);
    DelayedAppend late = delay("late", 300);
    prepare(tx -> {
      tx.cancel(early);
      tx.cancel(late);
      tx.appendAt(EVENTS, event("never").withIdentity("n"), 0);
    });
    reopenWithEvents();
    assertThat(delayed()).isEmpty();
    assertThat(refusal(() -> events.cancel(early))).isEqualTo(MESSAGE_HELD);
    assertThat(refusal(() -> events.append(event("x").withIdentity("e")))).isEqualTo(MESSAGE_HELD);
    assertThat(refusal(() -> events.append(event("x").withIdentity("n")))).isEqualTo(MESSAGE_HELD);
    advance(200);
    assertThat(all(events)).isEmpty();

    store.dtx().rollback(BRANCH);

    assertThat(all(events)).containsExactly("1 early");
    assertThat(events.find("e")).isPresent();
    assertThat(delayed()).containsExactly("late");
    assertThat(events.cancel(late)).isTrue();
  }
}
