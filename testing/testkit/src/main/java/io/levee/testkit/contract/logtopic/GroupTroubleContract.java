package io.levee.testkit.contract.logtopic;

import static io.levee.store.StoreException.Code.DELIVERY_LAPSED;
import static io.levee.store.StoreException.Code.NOT_A_GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.store.CommitDurability;
import io.levee.store.topic.ConsumerGroup;
import io.levee.store.topic.Deliveries;
import io.levee.store.topic.Delivery;
import io.levee.store.topic.GroupOptions;
import io.levee.store.topic.Seek;
import io.levee.store.topic.Topic;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Groups that meet a limit, or that are changed under the hands of their workers. */
public abstract class GroupTroubleContract extends LogContractCase {

  private static final String MAILER = "mailer";
  private static final String DEAD_LETTERS = "dead letters";
  private static final GroupOptions MANY = GroupOptions.withAckDeadlineMillis(1000).holding(10_000);
  private static final GroupOptions ONCE = MANY.givingUpAfter(1).deadLetteringTo(DEAD_LETTERS);

  @Test
  void aDeliveryFromBeforeAGroupStartedElsewhereSettlesNothing() {
    settlesNothingAfter(group -> group.startAt(Seek.beginning()));
  }

  @Test
  void aDeliveryOfADroppedGroupSettlesNothingOfTheNextOneOfItsName() {
    settlesNothingAfter(group -> {
      group.drop();
      events.reader(MAILER).remove();
      events.createGroup(MAILER, MANY);
    });
  }

  @Test
  void aDeliveryOfADroppedTopicSettlesNothingOfTheNextOneOfItsName() {
    settlesNothingAfter(group -> {
      store.topics().drop(EVENTS);
      append(store.topics().create(EVENTS, TopicOptions.KEEP_ALL), "another a");
      events.createGroup(MAILER, MANY);
    });
  }

  private void settlesNothingAfter(Consumer<ConsumerGroup> change) {
    append(events, "a");
    ConsumerGroup mailer = events.createGroup(MAILER, MANY);
    Delivery before = mailer.poll(1).messages().get(0);
    change.accept(mailer);
    Delivery now = mailer.poll(1).messages().get(0);

    assertThat(now.position()).isEqualTo(before.position());
    assertThat(now.deliveries()).isEqualTo(before.deliveries());
    assertThat(mailer.acknowledge(before)).isFalse();
    assertThat(mailer.retry(before)).isFalse();
    assertThat(mailer.reject(before)).isFalse();
    assertThat(refusalOf(tx -> tx.acknowledge(before))).isEqualTo(DELIVERY_LAPSED);
    assertThat(mailer.acknowledge(now)).isTrue();
  }

  @Test
  void aDeadlineBeyondAllTimeNeverComes() {
    append(events, "a", "b");
    GroupOptions forever = GroupOptions.withAckDeadlineMillis(Long.MAX_VALUE).holding(2);
    ConsumerGroup mailer = events.createGroup(MAILER, forever);
    mailer.poll(1);
    Delivery second = mailer.poll(1).messages().get(0);
    mailer.retry(second, Long.MAX_VALUE);

    clock.advance(Duration.ofDays(100_000));
    assertThat(mailer.poll(2).messages()).isEmpty();
    assertThat(mailer.extend(second, Long.MAX_VALUE)).isTrue();
    assertThat(mailer.poll(2).messages()).isEmpty();
    assertThat(mailer.info().inFlight()).isEqualTo(2);
  }

  @Test
  void ofManyThatAreDueTheLowestPositionsComeFirst() {
    events.append(Collections.nCopies(300, event("m")), CommitDurability.BUFFERED);
    ConsumerGroup mailer = events.createGroup(MAILER, MANY);
    for (Delivery delivery : mailer.poll(300).messages()) {
      mailer.retry(delivery, 300 - delivery.position());
    }
    advance(200);

    assertThat(mailer.poll(2).messages())
        .extracting(Delivery::position)
        .containsExactly(100L, 101L);
    advance(100);
    assertThat(mailer.poll(1).messages()).extracting(Delivery::position).containsExactly(1L);
  }

  @Test
  void moreIsGivenUpOnAtOnceThanItsTopicKeeps() {
    Topic dead = store.topics().create(DEAD_LETTERS, TopicOptions.KEEP_ALL.retainingMessages(2));
    append(events, "a", "b", "c", "d", "e");
    ConsumerGroup mailer = events.createGroup(MAILER, ONCE);
    mailer.poll(5);
    clock.advance(Duration.ofSeconds(1));

    assertThat(mailer.poll(5).messages()).isEmpty();
    assertThat(mailer.info().givenUp()).isEqualTo(5);
    assertThat(all(dead)).containsExactly("4 d", "5 e");
  }

  @Test
  void moreIsGivenUpOnThanOneTransactionWrites() {
    Topic dead = store.topics().create(DEAD_LETTERS, TopicOptions.KEEP_ALL);
    List<TopicMessage> large =
        Collections.nCopies(500, TopicMessage.of(bytes(limits.maxValueBytes() - 100)));
    for (int i = 0; i < 5; i++) {
      events.append(large, CommitDurability.BUFFERED);
    }
    ConsumerGroup mailer = events.createGroup(MAILER, ONCE);
    while (!mailer.poll(10_000).messages().isEmpty()) {
      assertThat(mailer.info().redelivered()).isZero();
    }
    clock.advance(Duration.ofSeconds(1));

    while (mailer.info().inFlight() > 0) {
      long before = mailer.info().givenUp();
      assertThat(mailer.poll(1).messages()).isEmpty();
      assertThat(mailer.info().givenUp()).isGreaterThan(before);
    }
    assertThat(dead.info().last()).isEqualTo(2500);
  }

  /** What a worker is given at once is held in memory. */
  @Test
  void aPollHandsOutNoMoreThanAPageHolds() {
    int size = limits.maxValueBytes();
    int count = (6 << 20) / size;
    for (int left = count; left > 0; left -= 500) {
      events.append(
          Collections.nCopies(Math.min(500, left), TopicMessage.of(bytes(size))),
          CommitDurability.BUFFERED);
    }
    ConsumerGroup mailer = events.createGroup(MAILER, MANY);
    for (int deliveries = 1; deliveries <= 2; deliveries++) {
      List<Delivery> some = mailer.poll(10_000).messages();
      assertThat((long) some.size() * size).isBetween(3L << 20, (4L << 20) + size);
      List<Delivery> all = new ArrayList<>(some);
      all.addAll(mailer.poll(10_000).messages());
      assertThat(all).extracting(Delivery::deliveries).containsOnly(deliveries);
      assertThat(all)
          .extracting(Delivery::position)
          .containsExactlyElementsOf(LongStream.rangeClosed(1, count).boxed().toList());
      clock.advance(Duration.ofSeconds(1));
    }
  }

  @Test
  void theLargestMessageBecomesADeadLetter() {
    TopicOptions small = TopicOptions.KEEP_ALL.takingMessagesUpTo(10);
    Topic dead = store.topics().create(DEAD_LETTERS, small);
    append(events, "0123456789");
    ConsumerGroup mailer = events.createGroup(MAILER, ONCE);

    assertThat(mailer.reject(mailer.poll(1).messages().get(0))).isTrue();
    assertThat(all(dead)).containsExactly("1 0123456789");
    store.topics().alter(DEAD_LETTERS, TopicOptions.KEEP_ALL);
    events.append(TopicMessage.of(bytes(limits.maxValueBytes())));
    assertThat(mailer.reject(mailer.poll(1).messages().get(0))).isTrue();
    assertThat(dead.info().last()).isEqualTo(2);
  }

  @Test
  void whatCannotBecomeADeadLetterIsHandedOutAgainAndKeepsNothingBack() {
    store.topics().create(DEAD_LETTERS, TopicOptions.KEEP_ALL);
    append(events, "a", "b");
    ConsumerGroup mailer = events.createGroup(MAILER, ONCE);
    mailer.poll(1);
    store.topics().drop(DEAD_LETTERS);
    clock.advance(Duration.ofSeconds(1));

    assertThat(mailer.poll(10).messages())
        .extracting(Delivery::deliveries)
        .as("the deliveries of both")
        .containsExactly(2, 1);
    assertThat(mailer.info().givenUp()).isZero();

    Topic dead = store.topics().create(DEAD_LETTERS, TopicOptions.KEEP_ALL);
    clock.advance(Duration.ofSeconds(1));
    assertThat(mailer.poll(10).messages()).isEmpty();
    assertThat(all(dead)).containsExactly("1 a", "2 b");
  }

  @Test
  void whatIsGivenBackAtOnceComesAlsoWhenTheClockIsSetBack() {
    append(events, "a");
    ConsumerGroup mailer = events.createGroup(MAILER, MANY);
    Delivery delivery = mailer.poll(1).messages().get(0);
    clock.advance(Duration.ofDays(365));
    mailer.retry(delivery, 0);
    clock.advance(Duration.ofDays(-365));

    assertThat(mailer.poll(1).messages()).hasSize(1);
  }

  @Test
  void whoWaitsIsToldThatHisGroupIsGone() {
    ConsumerGroup mailer = events.createGroup(MAILER, MANY);
    CompletableFuture<Deliveries> waiting = blocked(() -> mailer.poll(1, 60_000));
    mailer.drop();

    assertThat(refusal(waiting::join)).isEqualTo(NOT_A_GROUP);
  }
}
