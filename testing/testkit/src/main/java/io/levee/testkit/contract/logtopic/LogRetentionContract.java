package io.levee.testkit.contract.logtopic;

import static io.levee.store.StoreException.Code.POSITION_OUT_OF_RANGE;
import static io.levee.store.StoreException.Code.TOPIC_MESSAGE_TOO_LARGE;
import static io.levee.store.StoreException.Code.TOPIC_RETAIN_EXCEEDED;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.store.CommitDurability;
import io.levee.store.topic.Seek;
import io.levee.store.topic.Topic;
import io.levee.store.topic.TopicOptions;
import io.levee.store.topic.TopicPage;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What topics keep, and what their readers are told of the rest. */
public abstract class LogRetentionContract extends LogContractCase {

  private Topic create(TopicOptions options) {
    return store.topics().create("bounded", options);
  }

  @Test
  void aMessageIsKeptForItsTimeAndThenTold() {
    Topic bounded = create(TopicOptions.KEEP_ALL.retainingMillis(1000));
    append(bounded, "a", "b");
    assertThat(text(bounded.reader(BILLING).read(1))).containsExactly("1 a");
    advance(999);
    append(bounded, "c");
    assertThat(all(bounded)).hasSize(3);

    advance(1);
    assertThat(all(bounded)).containsExactly("3 c");
    assertThat(bounded.find(2)).isEmpty();
    assertThat(bounded.read(Seek.after(0), 9).lapsed()).isEqualTo(2);
    TopicPage next = bounded.reader(BILLING).read(1);
    assertThat(text(next)).containsExactly("3 c");
    assertThat(next.lapsed()).isEqualTo(1);

    clock.advance(Duration.ofSeconds(1));
    append(bounded, "d");
    assertThat(bounded.reader(BILLING).read(1).lapsed()).isZero();
  }

  @Test
  void theOldestGoInTheCommitThatExceedsTheBytes() {
    Topic bounded = create(TopicOptions.KEEP_ALL.retainingBytes(10));
    append(bounded, "aaaa", "bb");
    append(bounded, "cccc");
    assertThat(all(bounded)).hasSize(3);

    append(bounded, "d");
    assertThat(all(bounded)).containsExactly("2 bb", "3 cccc", "4 d");
    assertThat(bounded.info().bytes()).isEqualTo(7);
    append(bounded, "0123456789");
    assertThat(all(bounded)).containsExactly("5 0123456789");

    reopen();
    bounded = store.topics().get("bounded");
    assertThat(bounded.info().bytes()).isEqualTo(10);
    assertThat(append(bounded, "e")).isEqualTo(6);
    assertThat(all(bounded)).containsExactly("6 e");
  }

  @Test
  void theOldestGoInTheCommitThatExceedsTheNumber() {
    Topic bounded = create(TopicOptions.KEEP_ALL.retainingMessages(3).retainingBytes(10));
    for (int i = 1; i <= 20; i++) {
      append(bounded, "m" + i);
    }

    assertThat(all(bounded)).containsExactly("18 m18", "19 m19", "20 m20");
    append(bounded, "12345678");
    assertThat(all(bounded)).containsExactly("21 12345678");
  }

  @Test
  void aTransactionNeverLosesItsOwnMessages() {
    Topic bounded = create(TopicOptions.KEEP_ALL.retainingBytes(10).retainingMessages(4));
    append(bounded, "old");

    assertThat(refusal(() -> append(bounded, "0123456789+"))).isEqualTo(TOPIC_MESSAGE_TOO_LARGE);
    assertThat(refusal(() -> append(bounded, "01234", "56789", "+")))
        .isEqualTo(TOPIC_RETAIN_EXCEEDED);
    assertThat(
            refusalOf(tx -> {
              tx.append("bounded", event("01234"));
              tx.append("bounded", event("567890"));
            }))
        .isEqualTo(TOPIC_RETAIN_EXCEEDED);
    assertThat(refusal(() -> append(bounded, "1", "2", "3", "4", "5")))
        .isEqualTo(TOPIC_RETAIN_EXCEEDED);
    assertThat(all(bounded)).containsExactly("1 old");
    append(bounded, "01234", "56789");
    assertThat(all(bounded)).containsExactly("2 01234", "3 56789");
  }

  @Test
  void theBytesAreExactHoweverManyAppendAtOnce() {
    Topic bounded = create(TopicOptions.KEEP_ALL.retainingBytes(100));

    IntStream.range(0, 400)
        .parallel()
        .forEach(i -> bounded.append(events("v".repeat(i % 17)), CommitDurability.BUFFERED));

    TopicPage held = bounded.read(Seek.beginning(), 1000);
    long bytes = held.messages().stream().mapToLong(m -> m.message().size()).sum();
    assertThat(bounded.info().bytes()).isEqualTo(bytes).isBetween(84L, 100L);
    assertThat(bounded.info().last()).isEqualTo(400);
  }

  @Test
  void theIdentityOfAMessageThatWentIsFree() {
    Topic bounded = create(TopicOptions.KEEP_ALL.retainingMessages(1));
    bounded.append(event("a").withIdentity("evt"));
    append(bounded, "b");

    assertThat(bounded.find("evt")).isEmpty();
    assertThat(bounded.append(event("c").withIdentity("evt"))).isEqualTo(3);
    assertThat(bounded.find("evt").map(LogContractCase::text)).contains("3 c");
  }

  @Test
  void lowerLimitsHoldAtOnce() {
    append(events, "a", "b", "c", "d");
    store.topics().alter(EVENTS, TopicOptions.KEEP_ALL.retainingMessages(2));

    assertThat(all(events)).containsExactly("3 c", "4 d");
    assertThat(events.info().options().retainMessages()).isEqualTo(2);
    store.topics().alter(EVENTS, TopicOptions.KEEP_ALL);
    append(events, "e");
    reopenWithEvents();
    assertThat(all(events)).containsExactly("3 c", "4 d", "5 e");
  }

  @Test
  void allBeforeAPositionIsRemovedAtOnce() {
    append(events, "a", "b", "c");
    append(events, "d");
    assertThat(events.info().first()).isEqualTo(1);

    assertThat(events.removeBefore(3)).isEqualTo(2);
    assertThat(events.removeBefore(3)).isZero();
    assertThat(all(events)).containsExactly("3 c", "4 d");
    assertThat(events.info().first()).isEqualTo(3);
    assertThat(events.info().last()).isEqualTo(4);
    assertThat(events.info().bytes()).isEqualTo(2);
    assertThat(refusal(() -> events.removeBefore(6))).isEqualTo(POSITION_OUT_OF_RANGE);
    assertThat(events.removeBefore(5)).isEqualTo(2);
    assertThat(events.info().count()).isZero();
    reopenWithEvents();
    assertThat(append(events, "e")).isEqualTo(5);
  }

  @Test
  void whatGoesIsCountedOnceHoweverManyRemoveIt() {
    for (int i = 0; i < 100; i++) {
      append(events, "m" + i);
    }

    assertThat(IntStream.rangeClosed(2, 101).parallel().mapToLong(events::removeBefore).sum())
        .isEqualTo(100);
    assertThat(events.info().count()).isZero();
  }

  @Test
  void thousandsThatWentAreErasedAndTheRestStays() {
    Topic bounded = create(TopicOptions.KEEP_ALL.retainingMessages(10));
    for (int i = 0; i < 1500; i++) {
      bounded.append(List.of(event("v" + i).withIdentity("id" + i)), CommitDurability.BUFFERED);
    }

    reopen();
    Topic again = store.topics().get("bounded");
    eventually().untilAsserted(() -> assertThat(again.info().first()).isEqualTo(1491));
    assertThat(all(again)).hasSize(10).startsWith("1491 v1490");
  }
}
