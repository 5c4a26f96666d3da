package io.levee.testkit.contract.logtopic;

import static io.levee.store.StoreException.Code.DEAD_LETTER_IS_THE_TOPIC;
import static io.levee.store.StoreException.Code.DELIVERY_LAPSED;
import static io.levee.store.StoreException.Code.GROUP_EXISTS;
import static io.levee.store.StoreException.Code.NOT_A_GROUP;
import static io.levee.store.StoreException.Code.NOT_A_TOPIC;
import static io.levee.store.StoreException.Code.POSITION_OUT_OF_RANGE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.ItemRequest;
import io.levee.store.StoreTransaction;
import io.levee.store.topic.ConsumerGroup;
import io.levee.store.topic.Deliveries;
import io.levee.store.topic.Delivery;
import io.levee.store.topic.GroupInfo;
import io.levee.store.topic.GroupOptions;
import io.levee.store.topic.Seek;
import io.levee.store.topic.Topic;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicOptions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Workers that share a topic, each message settled by itself. */
public abstract class GroupContract extends LogContractCase {

  private static final String MAILER = "mailer";
  private static final GroupOptions ONE = GroupOptions.withAckDeadlineMillis(30_000);

  @BeforeEach
  void appendThree() {
    append(events, "a", "b", "c");
  }

  /** Positions and deliveries, as {@code 1*2}. */
  private static List<String> shown(Deliveries deliveries) {
    return deliveries.messages().stream()
        .map(delivery -> delivery.position() + "*" + delivery.deliveries())
        .toList();
  }

  private static List<String> poll(ConsumerGroup group) {
    return shown(group.poll(10));
  }

  @Test
  void aGroupHandsOutOneMessageUntilItIsSettled() {
    ConsumerGroup mailer = events.createGroup(MAILER, ONE);

    Delivery first = mailer.poll(10).messages().get(0);
    assertThat(text(first.message())).isEqualTo("1 a");
    assertThat(first.deliveries()).isEqualTo(1);
    assertThat(first.deadlineMillis()).isEqualTo(clock.millis() + 30_000);
    assertThat(poll(mailer)).isEmpty();
    assertThat(mailer.acknowledge(List.of(1L))).isEqualTo(1);
    assertThat(poll(mailer)).containsExactly("2*1");
  }

  @Test
  void aMessageThatIsGivenBackComesAgainAfterItsDelay() {
    ConsumerGroup mailer = events.createGroup(MAILER, ONE);
    poll(mailer);

    assertThat(mailer.retry(List.of(1L, 2L), 10_000)).isEqualTo(1);
    advance(9_999);
    assertThat(poll(mailer)).isEmpty();
    advance(1);
    assertThat(poll(mailer)).containsExactly("1*2");
    assertThat(mailer.retry(List.of(1L), 0)).isEqualTo(1);
    assertThat(poll(mailer)).containsExactly("1*3");
  }

  @Test
  void severalAreSettledAtOnceAndNothingTwice() {
    ConsumerGroup mailer = events.createGroup(MAILER, ONE.holding(10));
    assertThat(poll(mailer)).containsExactly("1*1", "2*1", "3*1");

    assertThat(mailer.acknowledge(List.of(1L, 3L, 3L, 9L))).isEqualTo(2);
    assertThat(mailer.acknowledge(List.of(1L, 3L))).isZero();
    advance(30_000);
    assertThat(poll(mailer)).containsExactly("2*2");
  }

  @Test
  void whatNobodySettlesComesAgainAfterItsDeadline() {
    ConsumerGroup mailer = events.createGroup(MAILER, ONE);
    poll(mailer);

    advance(29_999);
    assertThat(poll(mailer)).isEmpty();
    advance(1);
    assertThat(poll(mailer)).containsExactly("1*2");
  }

  @Test
  void aRestartEndsDeadlinesAndKeepsDelays() {
    append(events, "d", "e");
    ConsumerGroup mailer = events.createGroup(MAILER, ONE.holding(5).backingOff(List.of(20_000L)));
    List<Delivery> held = mailer.poll(10).messages();
    mailer.extend(held.get(1), 90_000);
    mailer.retry(held.get(2), 10_000);
    mailer.retry(held.get(3));
    mailer.reject(held.get(4));

    assertThat(poll(reopenedGroup())).containsExactly("1*2", "2*2");
    advance(9_999);
    assertThat(poll(events.group(MAILER))).isEmpty();
    advance(1);
    assertThat(poll(events.group(MAILER))).containsExactly("3*2");
    advance(10_000);
    assertThat(poll(events.group(MAILER))).containsExactly("4*2", "5*2");
  }

  @Test
  void aDeliveryCanBeSettledAfterARestartUntilItIsRepeated() {
    List<Delivery> held = events.createGroup(MAILER, ONE.holding(3)).poll(10).messages();

    ConsumerGroup mailer = reopenedGroup();

    assertThat(mailer.acknowledge(held.get(0))).isTrue();
    assertThat(mailer.acknowledge(List.of(2L))).isOne();
    assertThat(poll(mailer)).containsExactly("3*2");
    assertThat(mailer.acknowledge(held.get(2))).isFalse();
  }

  @Test
  void onlyThePolledMessageThatKillsTheProcessIsDeadLettered() {
    Topic dead = store.topics().create("dead", TopicOptions.KEEP_ALL);
    events.createGroup(MAILER, ONE.holding(3).givingUpAfter(2).deadLetteringTo(dead.name()));
    assertThat(poll(events.group(MAILER))).containsExactly("1*1", "2*1", "3*1");
    assertThat(poll(reopenedGroup())).containsExactly("1*2", "2*2", "3*2");

    assertThat(poll(reopenedGroup())).containsExactly("1*3");
    assertThat(poll(events.group(MAILER))).as("while 1 runs alone").isEmpty();
    events.group(MAILER).acknowledge(List.of(1L));
    assertThat(poll(events.group(MAILER))).containsExactly("2*3");
    assertThat(poll(reopenedGroup())).containsExactly("2*4");
    assertThat(poll(reopenedGroup())).containsExactly("3*3");

    events.group(MAILER).retry(List.of(3L), 0);
    assertThat(poll(events.group(MAILER))).as("its second attempt").containsExactly("3*4");
    assertThat(store.topics().get("dead").read(Seek.after(0), 10).messages())
        .extracting(letter -> letter.message().value().toUtf8())
        .containsExactly("b");
  }

  private ConsumerGroup reopenedGroup() {
    reopenWithEvents();
    return events.group(MAILER);
  }

  @Test
  void pollingForNothingWritesNothing() {
    ConsumerGroup mailer = events.createGroup(MAILER, ONE);
    poll(mailer);
    long commits = store.status().commitNumber();
    GroupInfo before = mailer.info();

    assertThat(poll(mailer)).isEmpty();

    assertThat(mailer.info()).isEqualTo(before);
    assertThat(store.status().commitNumber()).isEqualTo(commits);
  }

  @Test
  void optionsThatMakeNoSenseAreMistakesOfTheirCaller() {
    assertThat(ONE.holding(10_000).maxInFlight()).isEqualTo(10_000);
    assertThatIllegalArgumentException().isThrownBy(() -> ONE.holding(10_001));
    assertThatIllegalArgumentException().isThrownBy(() -> ONE.holding(0));
    assertThatIllegalArgumentException().isThrownBy(() -> GroupOptions.withAckDeadlineMillis(0));
    assertThatIllegalArgumentException().isThrownBy(() -> ONE.deadLetteringTo("dead"));
  }

  @Test
  void aMessageThatFailsTooOftenBecomesADeadLetterAndTheNextOneComes() {
    Topic dead = store.topics().create("dead", TopicOptions.KEEP_ALL);
    ConsumerGroup mailer = events.createGroup(MAILER, ONE.givingUpAfter(2).deadLetteringTo("dead"));
    poll(mailer);
    mailer.retry(List.of(1L), 0);
    poll(mailer);
    mailer.retry(List.of(1L), 0);

    assertThat(poll(mailer)).containsExactly("2*1");

    TopicMessage letter = dead.find(1).orElseThrow().message();
    assertThat(letter)
        .isEqualTo(
            event("a")
                .withHeader(TopicMessage.DEAD_TOPIC, Bytes.utf8(EVENTS))
                .withHeader(TopicMessage.DEAD_GROUP, Bytes.utf8(MAILER))
                .withHeader(TopicMessage.DEAD_POSITION, Bytes.utf8("1"))
                .withHeader(TopicMessage.DEAD_DELIVERIES, Bytes.utf8("2")));
    assertThat(mailer.info().givenUp()).isEqualTo(1);
    assertThat(mailer.info().redelivered()).isEqualTo(1);
  }

  @Test
  void withoutADeadLetterTopicAMessageOutlastsItsDeliveryLimit() {
    ConsumerGroup mailer = events.createGroup(MAILER, ONE.givingUpAfter(1));
    poll(mailer);
    mailer.retry(List.of(1L), 0);

    assertThat(poll(mailer)).containsExactly("1*2");
    assertThat(mailer.info().givenUp()).isZero();
  }

  @Test
  void withoutADeadLetterTopicARejectedMessageIsKeptUntilTheGroupGetsOne() {
    ConsumerGroup mailer = events.createGroup(MAILER, ONE);
    assertThat(mailer.reject(mailer.poll(1).messages().get(0))).isTrue();
    assertThat(poll(mailer)).isEmpty();
    assertThat(mailer.info().committed()).isZero();
    advance(30_000);
    Delivery second = mailer.poll(1).messages().get(0);
    assertThat(second).extracting(Delivery::position, Delivery::deliveries).containsExactly(1L, 2);

    Topic dead = store.topics().create("dead", TopicOptions.KEEP_ALL);
    mailer.alter(ONE.givingUpAfter(5).deadLetteringTo("dead"));
    mailer.reject(second);

    assertThat(all(dead)).containsExactly("1 a");
    assertThat(poll(mailer)).containsExactly("2*1");
  }

  @Test
  void withoutADeadLetterTopicARejectedMessageFollowsTheBackoff() {
    ConsumerGroup mailer = events.createGroup(MAILER, ONE.backingOff(List.of(1_000L)));
    mailer.reject(mailer.poll(1).messages().get(0));
    advance(999);
    assertThat(poll(mailer)).isEmpty();
    advance(1);
    assertThat(poll(mailer)).containsExactly("1*2");
  }

  @Test
  void whatOneGroupHasSettledStaysForAllOthers() {
    ConsumerGroup mailer = events.createGroup(MAILER, ONE.holding(3));
    mailer.poll(3).messages().forEach(mailer::acknowledge);

    assertThat(all(events)).hasSize(3);
    assertThat(text(events.reader(BILLING).read(9))).hasSize(3);
    Delivery other = events.createGroup("other", ONE).poll(1).messages().get(0);
    assertThat(other)
        .extracting(Delivery::topic, Delivery::group, Delivery::position)
        .containsExactly(EVENTS, "other", 1L);
  }

  @Test
  void aRejectedMessageIsGivenUpOnAtOnce() {
    Topic dead = store.topics().create("dead", TopicOptions.KEEP_ALL);
    ConsumerGroup mailer = events.createGroup(MAILER, ONE.givingUpAfter(5).deadLetteringTo("dead"));
    Delivery first = mailer.poll(1).messages().get(0);

    assertThat(mailer.reject(first)).isTrue();
    assertThat(mailer.reject(first)).isFalse();
    assertThat(all(dead)).containsExactly("1 a");
    assertThat(poll(mailer)).containsExactly("2*1");
  }

  @Test
  void aLateAnswerDoesNotSettleWhatAnotherWorkerWasGiven() {
    ConsumerGroup mailer = events.createGroup(MAILER, ONE);
    Delivery slow = mailer.poll(1).messages().get(0);
    advance(30_000);
    Delivery fast = mailer.poll(1).messages().get(0);

    assertThat(mailer.acknowledge(slow)).isFalse();
    assertThat(mailer.retry(slow)).isFalse();
    assertThat(mailer.extend(slow, 1)).isFalse();
    assertThat(mailer.info().inFlight()).isEqualTo(1);
    assertThat(mailer.acknowledge(fast)).isTrue();
  }

  @Test
  void aWorkerTakesMoreTime() {
    ConsumerGroup mailer = events.createGroup(MAILER, ONE);
    Delivery first = mailer.poll(1).messages().get(0);
    advance(20_000);

    assertThat(mailer.extend(first, 30_000)).isTrue();
    advance(29_999);
    assertThat(poll(mailer)).isEmpty();
    advance(1);
    assertThat(poll(mailer)).containsExactly("1*2");
  }

  @Test
  void withoutADelayOfItsOwnAMessageWaitsAsTheGroupSays() {
    ConsumerGroup mailer = events.createGroup(MAILER, ONE.backingOff(List.of(100L, 1000L)));
    for (long delay : List.of(100, 1000, 1000)) {
      mailer.retry(mailer.poll(1).messages().get(0));
      advance(delay - 1);
      assertThat(poll(mailer)).isEmpty();
      advance(1);
    }
    assertThat(poll(mailer)).containsExactly("1*4");
  }

  @Test
  void anEffectAndItsAcknowledgementCommitTogetherOrNotAtAll() {
    store.collections().declare("sent");
    ConsumerGroup mailer = events.createGroup(MAILER, ONE);
    Delivery slow = mailer.poll(1).messages().get(0);
    advance(30_000);
    final Delivery fast = mailer.poll(1).messages().get(0);

    assertThat(
            refusalOf(tx -> {
              tx.put("sent", Bytes.utf8("slow"), Bytes.EMPTY);
              tx.acknowledge(slow);
            }))
        .isEqualTo(DELIVERY_LAPSED);
    commit(tx -> {
      tx.put("sent", Bytes.utf8("fast"), Bytes.EMPTY);
      tx.acknowledge(fast);
      tx.acknowledge(fast);
      assertThat(tx.size()).isEqualTo(2);
    });

    assertThat(store.collections().browse("sent", ItemRequest.first(9)).items())
        .extracting(item -> item.key().toUtf8())
        .containsExactly("fast");
    assertThat(poll(mailer)).containsExactly("2*1");
  }

  @Test
  void messagesAreSettledByTheirPositionsTogetherWithAnEffect() {
    store.collections().declare("sent");
    ConsumerGroup mailer = events.createGroup(MAILER, ONE.holding(2));
    poll(mailer);
    StoreTransaction late = store.begin();
    late.put("sent", Bytes.utf8("late"), Bytes.EMPTY);
    assertThat(late.acknowledge(EVENTS, MAILER, List.of(1L))).isEqualTo(1);

    commit(tx -> {
      assertThat(tx.acknowledge(EVENTS, MAILER, List.of(2L, 1L, 1L, 3L))).isEqualTo(2);
      assertThat(tx.acknowledge(EVENTS, MAILER, List.of(1L))).isZero();
      assertThat(tx.size()).isEqualTo(2);
    });

    assertThat(mailer.info().committed()).isEqualTo(2);
    assertThat(refusal(late::commit)).isEqualTo(DELIVERY_LAPSED);
    assertThat(store.collections().get("sent", Bytes.utf8("late"))).isEmpty();
    assertThat(refusalOf(tx -> tx.acknowledge(EVENTS, "none", List.of(1L)))).isEqualTo(NOT_A_GROUP);
  }

  @Test
  void committedIsTheLastBelowWhichAllIsSettled() {
    append(events, "d", "e", "f");
    ConsumerGroup mailer = events.createGroup(MAILER, ONE.holding(5));
    poll(mailer);
    mailer.acknowledge(List.of(1L, 2L, 4L));

    GroupInfo info = mailer.info();
    assertThat(info).isEqualTo(new GroupInfo(MAILER, ONE.holding(5), 5, 2, 4, 2, 0, 0));
    assertThat(events.info().groups()).containsExactly(info);
    mailer.acknowledge(List.of(3L, 5L));
    assertThat(mailer.info().committed()).isEqualTo(5);
  }

  @Test
  void aGroupStartsElsewhereAndForgetsWhatIsInFlight() {
    ConsumerGroup mailer = events.createGroup(MAILER, ONE.holding(3));
    poll(mailer);
    mailer.acknowledge(List.of(1L));

    mailer.startAt(Seek.after(0));
    assertThat(mailer.acknowledge(List.of(2L))).isZero();
    assertThat(poll(mailer)).containsExactly("1*1", "2*1", "3*1");
    assertThat(refusal(() -> mailer.startAt(Seek.after(4)))).isEqualTo(POSITION_OUT_OF_RANGE);
  }

  @Test
  void aDroppedGroupLeavesAReaderWhereItWas() {
    ConsumerGroup mailer = events.createGroup(MAILER, ONE.holding(2));
    poll(mailer);
    mailer.acknowledge(List.of(1L));

    assertThat(mailer.drop()).isTrue();
    assertThat(mailer.drop()).isFalse();
    assertThat(refusal(() -> mailer.acknowledge(List.of(2L)))).isEqualTo(NOT_A_GROUP);
    assertThat(refusal(() -> events.group(MAILER))).isEqualTo(NOT_A_GROUP);
    assertThat(text(events.reader(MAILER).read(1))).containsExactly("2 b");
  }

  @Test
  void aGroupTakesTheNameAndThePlaceOfAReader() {
    events.reader(MAILER).read(2);
    ConsumerGroup mailer = events.createGroup(MAILER, ONE);

    assertThat(poll(mailer)).containsExactly("3*1");
    assertThat(events.info().readers()).isEmpty();
    assertThat(refusal(() -> events.reader(MAILER).read(1))).isEqualTo(GROUP_EXISTS);
    assertThat(refusal(() -> events.createGroup(MAILER, ONE))).isEqualTo(GROUP_EXISTS);
    assertThat(events.createGroupIfAbsent(MAILER, ONE.holding(7)).info().options()).isEqualTo(ONE);
    GroupOptions own = ONE.givingUpAfter(1).deadLetteringTo(EVENTS);
    assertThat(refusal(() -> events.createGroup("own", own))).isEqualTo(DEAD_LETTER_IS_THE_TOPIC);
    assertThat(refusal(() -> mailer.alter(own))).isEqualTo(DEAD_LETTER_IS_THE_TOPIC);
    GroupOptions nowhere = ONE.givingUpAfter(1).deadLetteringTo("unknown");
    assertThat(refusal(() -> events.createGroup("own", nowhere))).isEqualTo(NOT_A_TOPIC);
  }

  @Test
  void otherOptionsHoldFromTheNextPollOn() {
    ConsumerGroup mailer = events.createGroup(MAILER, ONE);
    poll(mailer);
    mailer.alter(ONE.holding(3));

    assertThat(poll(mailer)).containsExactly("2*1", "3*1");
  }

  @Test
  void whatTheTopicLetsGoLapsesAndIsCounted() {
    ConsumerGroup mailer = events.createGroup(MAILER, ONE.holding(2));
    poll(mailer);
    append(events, "d", "e");
    events.removeBefore(5);

    Deliveries next = mailer.poll(10);
    assertThat(shown(next)).containsExactly("5*1");
    assertThat(next.lapsed()).isEqualTo(4);
    assertThat(mailer.poll(10).lapsed()).isZero();
  }

  @Test
  void aWorkerWaitsForTheNextMessage() {
    ConsumerGroup mailer = events.createGroup(MAILER, ONE.holding(9));
    poll(mailer);
    CompletableFuture<Deliveries> waiting = blocked(() -> mailer.poll(1, 60_000));
    append(events, "d");

    assertThat(shown(waiting.join())).containsExactly("4*1");
    assertThat(mailer.poll(1, 1).messages()).isEmpty();
  }

  @Test
  void workersSideBySideAreGivenEachMessageOnce() {
    events.append(
        IntStream.range(3, 1000).mapToObj(i -> event("m" + i)).toList(), CommitDurability.SYNC);
    ConsumerGroup mailer = events.createGroup(MAILER, ONE.holding(50));
    List<Long> handled = Collections.synchronizedList(new ArrayList<>());
    List<CompletableFuture<Void>> workers =
        IntStream.range(0, 4)
            .mapToObj(worker -> CompletableFuture.runAsync(() -> work(mailer, handled), NEW_THREAD))
            .toList();
    workers.forEach(CompletableFuture::join);

    assertThat(handled.stream().sorted())
        .containsExactlyElementsOf(LongStream.rangeClosed(1, 1000).boxed().toList());
    assertThat(mailer.info().inFlight()).isZero();
    assertThat(mailer.info().committed()).isEqualTo(1000);
  }

  private static void work(ConsumerGroup group, List<Long> handled) {
    while (group.info().committed() < 1000) {
      for (Delivery delivery : group.poll(7).messages()) {
        handled.add(delivery.position());
        assertThat(group.acknowledge(delivery)).isTrue();
      }
    }
  }
}
