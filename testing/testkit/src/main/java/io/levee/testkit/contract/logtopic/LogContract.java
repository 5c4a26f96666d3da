package io.levee.testkit.contract.logtopic;

import static io.levee.store.StoreException.Code.CONFLICT;
import static io.levee.store.StoreException.Code.IDENTITY_EXISTS;
import static io.levee.store.StoreException.Code.NAME_TOO_LONG;
import static io.levee.store.StoreException.Code.NOT_A_TOPIC;
import static io.levee.store.StoreException.Code.TOPIC_EXISTS;
import static io.levee.store.StoreException.Code.TOPIC_MESSAGE_TOO_LARGE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.StoreMetrics.Volume;
import io.levee.store.StoreTransaction;
import io.levee.store.topic.Appended;
import io.levee.store.topic.Seek;
import io.levee.store.topic.StoredTopicMessage;
import io.levee.store.topic.Topic;
import io.levee.store.topic.TopicInfo;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicOptions;
import io.levee.store.topic.TopicPage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Topics that keep every message: appending, and reading in every direction. */
public abstract class LogContract extends LogContractCase {

  @Test
  void aNewTopicIsEmptyAndIsMadeOnce() {
    assertThat(events.info())
        .isEqualTo(
            new TopicInfo(
                EVENTS,
                TopicOptions.KEEP_ALL,
                clock.millis(),
                1,
                0,
                0,
                0,
                0,
                new Volume(0, 0),
                List.of(),
                List.of()));
    assertThat(all(events)).isEmpty();
    assertThat(refusal(() -> store.topics().create(EVENTS, TopicOptions.KEEP_ALL)))
        .isEqualTo(TOPIC_EXISTS);

    append(events, "a");
    assertThat(all(store.topics().createIfAbsent(EVENTS, TopicOptions.KEEP_ALL)))
        .containsExactly("1 a");
  }

  @Test
  void messagesAreKeptInTheirOrderWithoutAGapAlsoAfterReopening() {
    assertThat(append(events, "a")).isEqualTo(1);
    assertThat(append(events, "b", "c")).isEqualTo(3);
    assertThat(all(events)).containsExactly("1 a", "2 b", "3 c");

    reopenWithEvents();
    assertThat(append(events, "d")).isEqualTo(4);
    assertThat(all(events)).containsExactly("1 a", "2 b", "3 c", "4 d");
  }

  @Test
  void aDroppedTopicIsGoneAndItsNameBeginsAnew() {
    append(events, "a", "b");
    events.reader(BILLING).read(1);

    assertThat(store.topics().drop(EVENTS)).isTrue();
    assertThat(store.topics().drop(EVENTS)).isFalse();
    assertThat(refusal(() -> events.read(Seek.beginning(), 1))).isEqualTo(NOT_A_TOPIC);

    Topic again = store.topics().create(EVENTS, TopicOptions.KEEP_ALL);
    assertThat(again.info().readers()).isEmpty();
    assertThat(append(again, "new")).isEqualTo(1);
    reopenWithEvents();
    assertThat(all(events)).containsExactly("1 new");
  }

  @Test
  void whatIsNoTopicIsRefused() {
    assertThat(refusal(() -> store.topics().get("unknown"))).isEqualTo(NOT_A_TOPIC);
    assertThat(refusalOf(tx -> tx.append("unknown", event("a")))).isEqualTo(NOT_A_TOPIC);
    assertThat(refusal(() -> store.topics().alter("unknown", TopicOptions.KEEP_ALL)))
        .isEqualTo(NOT_A_TOPIC);
    assertThat(store.topics().find("unknown")).isEmpty();
  }

  @Test
  void aMessageIsGivenBackAsItWas() {
    TopicMessage full =
        event("value")
            .withKey(Bytes.utf8("about"))
            .withHeader("kind", Bytes.utf8("paid"))
            .withHeader("a", Bytes.EMPTY)
            .withIdentity("evt-7f3a")
            .withEventAt(17);
    events.append(List.of(full, TopicMessage.of(Bytes.EMPTY)), CommitDurability.SYNC);

    reopenWithEvents();
    assertThat(events.read(Seek.beginning(), 9).messages())
        .containsExactly(
            new StoredTopicMessage(1, clock.millis(), full),
            new StoredTopicMessage(2, clock.millis(), TopicMessage.of(Bytes.EMPTY)));
    assertThat(events.info().bytes()).isEqualTo(full.size()).isEqualTo(5 + 5 + 8 + 1);
  }

  @Test
  void aSecondMessageOfAnIdentityIsRefusedAndSpendsNoPosition() {
    events.append(event("first").withIdentity("evt"));

    assertThat(refusal(() -> events.append(event("again").withIdentity("evt"))))
        .isEqualTo(IDENTITY_EXISTS);
    assertThat(
            refusal(() ->
                events.append(
                    List.of(event("x").withIdentity("two"), event("y").withIdentity("two")),
                    CommitDurability.SYNC)))
        .isEqualTo(IDENTITY_EXISTS);
    assertThat(append(events, "next")).isEqualTo(2);
    assertThat(events.find("evt").map(LogContractCase::text)).contains("1 first");
    assertThat(events.find("two")).isEmpty();
  }

  @Test
  void anIdentityBelongsToItsTopic() {
    Topic other = store.topics().create("other", TopicOptions.KEEP_ALL);
    events.append(event("a").withIdentity("evt"));

    assertThat(other.append(event("b").withIdentity("evt"))).isEqualTo(1);
    assertThat(other.find("evt").map(LogContractCase::text)).contains("1 b");
  }

  @Test
  void positionsFollowTheOrderOfTheCommits() {
    StoreTransaction slow = store.begin();
    Appended late = slow.append(EVENTS, event("asked for first"));
    StoreTransaction fast = store.begin();
    final Appended early = fast.append(EVENTS, events("b", "c"));
    assertThatIllegalStateException().isThrownBy(late::last);

    fast.commit();
    slow.commit();

    assertThat(early.first()).isEqualTo(1);
    assertThat(early.last()).isEqualTo(2);
    assertThat(late.first()).isEqualTo(3);
    assertThat(all(events)).containsExactly("1 b", "2 c", "3 asked for first");
  }

  @Test
  void oneTransactionAppendsToSeveralTopicsAndSeveralTimes() {
    Topic other = store.topics().create("other", TopicOptions.KEEP_ALL);

    commit(tx -> {
      tx.append(EVENTS, event("a"));
      tx.append("other", event("x"));
      tx.append(EVENTS, events("b", "c"));
    });

    assertThat(all(events)).containsExactly("1 a", "2 b", "3 c");
    assertThat(all(other)).containsExactly("1 x");
  }

  @Test
  void whatIsRolledBackOrRefusedSpendsNoPosition() {
    StoreTransaction rolledBack = store.begin();
    Appended never = rolledBack.append(EVENTS, event("a"));
    rolledBack.rollback();
    assertThat(
            refusalOf(tx -> {
              tx.append(EVENTS, event("b"));
              tx.append("unknown", event("c"));
            }))
        .isEqualTo(NOT_A_TOPIC);

    assertThat(append(events, "d")).isEqualTo(1);
    assertThatIllegalStateException().isThrownBy(never::first);
  }

  @Test
  void aReadBeginsBehindItsPlaceAndEndsWithTheTopic() {
    append(events, "a", "b");
    append(events, "c");

    assertThat(text(events.read(Seek.after(1), 1))).containsExactly("2 b");
    TopicPage rest = events.read(Seek.after(1), 10);
    assertThat(text(rest)).containsExactly("2 b", "3 c");
    assertThat(events.read(rest.next(), 10)).isEqualTo(new TopicPage(List.of(), 0, Seek.after(3)));
    assertThat(text(events.read(Seek.after(99), 10))).isEmpty();
    assertThat(text(events.read(Seek.after(Long.MAX_VALUE), 10))).isEmpty();
    assertThatIllegalArgumentException().isThrownBy(() -> Seek.after(-1));
    assertThatIllegalArgumentException().isThrownBy(() -> events.read(Seek.beginning(), 0));
  }

  @Test
  void placesAreCountedFromBothEnds() {
    append(events, "a", "b", "c", "d");

    assertThat(text(events.read(Seek.fromBeginning(1), 9))).containsExactly("2 b", "3 c", "4 d");
    assertThat(text(events.read(Seek.fromEnd(1), 9))).containsExactly("4 d");
    assertThat(events.read(Seek.fromEnd(1000), 9).messages()).hasSize(4);
    assertThat(events.read(Seek.fromBeginning(1000), 9).messages()).isEmpty();
    assertThat(events.read(Seek.end(), 9).messages()).isEmpty();
  }

  @Test
  void messagesAreReadBackwards() {
    append(events, "a", "b");
    append(events, "c", "d", "e");

    TopicPage last = events.readBackwards(Seek.end(), 2);
    assertThat(text(last)).containsExactly("5 e", "4 d");
    TopicPage before = events.readBackwards(last.next(), 2);
    assertThat(text(before)).containsExactly("3 c", "2 b");
    assertThat(text(events.readBackwards(before.next(), 2))).containsExactly("1 a");
    assertThat(events.readBackwards(Seek.beginning(), 2).messages()).isEmpty();
  }

  @Test
  void aPlaceIsFoundByTheTimeOfTheAppend() {
    long begin = clock.millis();
    for (int i = 0; i < 20; i++) {
      append(events, "a" + i, "b" + i);
      advance(10);
    }

    for (int i = 0; i < 20; i++) {
      TopicPage page = events.read(Seek.since(begin + 10L * i - 5), 1);
      assertThat(text(page)).containsExactly((2 * i + 1) + " a" + i);
    }
    assertThat(events.read(Seek.since(clock.millis()), 1).messages()).isEmpty();
  }

  @Test
  void theTimeOfTheAppendNeverGoesBack() {
    append(events, "a");
    long before = clock.millis();
    clock.advance(Duration.ofSeconds(-5));
    append(events, "b");

    assertThat(events.read(Seek.beginning(), 9).messages())
        .extracting(StoredTopicMessage::appendedAtMillis)
        .containsExactly(before, before);
  }

  @Test
  void aMessageIsFoundByItsPosition() {
    append(events, "a", "b", "c");

    assertThat(events.find(2).map(LogContractCase::text)).contains("2 b");
    assertThat(events.find(0)).isEmpty();
    assertThat(events.find(4)).isEmpty();
  }

  @Test
  void thousandsOfMessagesOfOneCommitAreReadFromAnyPosition() {
    List<TopicMessage> many =
        IntStream.rangeClosed(1, 5000).mapToObj(i -> event("value number " + i)).toList();
    assertThat(events.append(many, CommitDurability.BUFFERED).last()).isEqualTo(5000);

    reopenWithEvents();
    for (long position : List.of(1L, 2L, 2500L, 4999L, 5000L)) {
      assertThat(text(events.read(Seek.after(position - 1), 1)))
          .containsExactly(position + " value number " + position);
    }
    assertThat(events.read(Seek.beginning(), 100_000).messages())
        .extracting(StoredTopicMessage::position)
        .containsExactlyElementsOf(LongStream.rangeClosed(1, 5000).boxed().toList());
  }

  @Test
  void writersSideBySideLeaveNoGap() {
    List<CompletableFuture<Appended>> answers = new ArrayList<>();
    IntStream.range(0, 160)
        .parallel()
        .forEach(i -> {
          var answer = events.appendAsync(events("m" + i), CommitDurability.BUFFERED);
          synchronized (answers) {
            answers.add(answer);
          }
        });

    assertThat(answers.stream().map(answer -> answer.join().last()).sorted())
        .containsExactlyElementsOf(LongStream.rangeClosed(1, 160).boxed().toList());
    assertThat(events.info().last()).isEqualTo(160);
  }

  @Test
  void theLargestMessageIsTakenAndALargerOneRefused() {
    Topic small = store.topics().create("small", TopicOptions.KEEP_ALL.takingMessagesUpTo(10));

    assertThat(append(small, "0123456789")).isEqualTo(1);
    assertThat(refusal(() -> append(small, "0123456789+"))).isEqualTo(TOPIC_MESSAGE_TOO_LARGE);
    events.append(TopicMessage.of(bytes(limits.maxValueBytes())));
    assertThat(refusal(() -> events.append(TopicMessage.of(bytes(limits.maxValueBytes() + 1)))))
        .isEqualTo(TOPIC_MESSAGE_TOO_LARGE);
  }

  @Test
  void namesAreHeldToTheLimitOfNames() {
    String longest = "n".repeat(limits.maxNameBytes());
    store.topics().create(longest, TopicOptions.KEEP_ALL).reader(longest).read(1);
    events.append(event("a").withIdentity(longest));

    assertThat(refusal(() -> store.topics().create(longest + "n", TopicOptions.KEEP_ALL)))
        .isEqualTo(NAME_TOO_LONG);
    assertThat(refusal(() -> events.append(event("a").withIdentity(longest + "n"))))
        .isEqualTo(NAME_TOO_LONG);
    assertThat(refusal(() -> events.reader(longest + "n").read(1))).isEqualTo(NAME_TOO_LONG);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> store.topics().create("", TopicOptions.KEEP_ALL));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> events.append(List.of(), CommitDurability.SYNC));
  }

  @Test
  void whoWaitsIsToldOfTheNextMessage() {
    assertThat(events.await(0, 0)).isFalse();
    CompletableFuture<Boolean> told = blocked(() -> events.await(0, 60_000));
    append(events, "a");

    assertThat(told.join()).isTrue();
    assertThat(events.await(0, 0)).isTrue();
    assertThat(events.await(1, 1)).isFalse();
  }

  @Test
  void whoExpectsAnotherEndIsRefused() {
    append(events, "a");
    StoreTransaction late = store.begin();
    late.expectLast(EVENTS, 1);
    late.append(EVENTS, event("decided from a"));
    append(events, "b");

    assertThat(refusal(late::commit)).isEqualTo(CONFLICT);
    commit(tx -> {
      tx.append(EVENTS, event("decided from a and b"));
      tx.expectLast(EVENTS, 2);
    });
    assertThat(all(events)).containsExactly("1 a", "2 b", "3 decided from a and b");
  }

  @Test
  void ofTwoTransactionsWithOneIdentityTheFirstCommits() {
    StoreTransaction one = store.begin();
    StoreTransaction other = store.begin();
    one.append(EVENTS, event("one").withIdentity("evt"));
    other.append(EVENTS, event("other").withIdentity("evt"));
    other.commit();

    assertThat(refusal(one::commit)).isEqualTo(IDENTITY_EXISTS);
    assertThat(all(events)).containsExactly("1 other");
  }

  @Test
  void whoReadsWhileOthersWriteSeesEverythingBeforeWhatHeIsGiven() {
    List<CompletableFuture<Void>> writers =
        IntStream.range(0, 3)
            .mapToObj(writer -> CompletableFuture.runAsync(() -> appendInTurns(30), NEW_THREAD))
            .toList();
    long seen = 0;
    while (seen < 90) {
      List<Long> positions =
          events.read(Seek.beginning(), 1000).messages().stream()
              .map(StoredTopicMessage::position)
              .toList();
      assertThat(positions)
          .containsExactlyElementsOf(LongStream.rangeClosed(1, positions.size()).boxed().toList());
      assertThat(positions.size()).isGreaterThanOrEqualTo((int) seen);
      seen = positions.size();
    }
    writers.forEach(CompletableFuture::join);
  }

  private void appendInTurns(int times) {
    for (int i = 0; i < times; i++) {
      events.append(events("m" + i), CommitDurability.BUFFERED);
    }
  }
}
