package io.levee.testkit.contract.logtopic;

import static io.levee.store.StoreException.Code.NOT_A_TOPIC;
import static io.levee.store.StoreException.Code.POSITION_OUT_OF_RANGE;
import static io.levee.store.StoreException.Code.STORE_CLOSED;
import static io.levee.testkit.contract.ErrorCodes.hasCode;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.levee.store.CommitDurability;
import io.levee.store.StoreException;
import io.levee.store.topic.Seek;
import io.levee.store.topic.StoredTopicMessage;
import io.levee.store.topic.TopicListener;
import io.levee.store.topic.TopicOptions;
import io.levee.store.topic.TopicPage;
import io.levee.store.topic.TopicSubscription;
import io.levee.store.topic.Visibility;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Messages that are handed on as they come. */
public abstract class TailContract extends LogContractCase {

  private final List<String> seen = new CopyOnWriteArrayList<>();

  private final List<TopicSubscription> open = new ArrayList<>();

  @AfterEach
  void closeSubscriptions() {
    open.forEach(TopicSubscription::close);
  }

  private TopicSubscription follow(Seek after, Visibility visibility, TopicListener listener) {
    TopicSubscription tail = events.subscribe(after, visibility, listener);
    open.add(tail);
    return tail;
  }

  private void note(TopicPage page) {
    seen.addAll(text(page));
  }

  private void assertSeen(String... messages) {
    eventually().untilAsserted(() -> assertThat(seen).containsExactly(messages));
  }

  @Test
  void aListenerIsGivenWhatIsThereAndThenEachMessageAsItComes() {
    append(events, "a", "b");
    TopicSubscription tail = follow(Seek.after(1), Visibility.DURABLE, this::note);
    assertSeen("2 b");
    append(events, "c");
    assertSeen("2 b", "3 c");
    tail.close();
    append(events, "d");
    assertThat(events.info().last()).isEqualTo(4);
    assertThat(seen).doesNotContain("4 d");
  }

  @Test
  void aListenerAtTheEndIsGivenOnlyWhatComes() {
    append(events, "a");
    follow(Seek.end(), Visibility.DURABLE, this::note);
    append(events, "b");

    assertSeen("2 b");
  }

  @Test
  void aListenerIsNotGivenWhatAPowerCutMayTake() {
    append(events, "durable");
    events.append(events("buffered"), CommitDurability.BUFFERED);
    List<String> committed = new CopyOnWriteArrayList<>();
    follow(Seek.beginning(), Visibility.DURABLE, this::note);
    follow(Seek.beginning(), Visibility.COMMITTED, page -> committed.addAll(text(page)));

    eventually().untilAsserted(() -> assertThat(committed).hasSize(2));
    assertThat(events.info().durable()).isEqualTo(1);
    assertThat(events.await(1, Visibility.DURABLE, 0)).isFalse();
    assertThat(events.await(1, 0)).isTrue();
    store.flush();
    assertSeen("1 durable", "2 buffered");
    assertThat(events.info().durable()).isEqualTo(2);
  }

  /** Notes what it is given, and why it ends. */
  private class Listener implements TopicListener {
    private final CompletableFuture<Throwable> reason = new CompletableFuture<>();

    @Override
    public void messages(TopicPage page) {
      note(page);
    }

    @Override
    public void ended(Throwable cause) {
      reason.complete(cause);
    }

    private void assertEndedWith(StoreException.Code code) {
      assertThat(reason.join()).satisfies(hasCode(code));
    }
  }

  @Test
  void aListenerIsToldWhyNothingMoreComes() {
    Listener listener = new Listener();
    follow(Seek.beginning(), Visibility.DURABLE, listener);
    append(events, "a");
    assertSeen("1 a");

    reopen();

    listener.assertEndedWith(STORE_CLOSED);
  }

  @Test
  void aListenerIsNotInterruptedAtItsWorkWhenItIsClosed() {
    append(events, "a");
    CountDownLatch closed = new CountDownLatch(1);
    CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
    TopicSubscription tail =
        follow(
            Seek.beginning(),
            Visibility.DURABLE,
            page -> {
              note(page);
              try {
                closed.await();
                interrupted.complete(false);
              } catch (InterruptedException e) {
                interrupted.complete(true);
              }
            });
    assertSeen("1 a");
    tail.close();
    closed.countDown();

    assertThat(interrupted.join()).isFalse();
  }

  @Test
  void aListenerIsGivenNothingOfAnotherTopicThatIsAsLong() {
    endsWhenReplacedBy("another a", "another b", "another c");
  }

  @Test
  void aListenerDoesNotWaitForTheNextPositionOfAnotherTopic() {
    endsWhenReplacedBy("another a");
  }

  private void endsWhenReplacedBy(String... messages) {
    append(events, "a", "b");
    CountDownLatch replaced = new CountDownLatch(1);
    Listener listener =
        new Listener() {
          @Override
          public void messages(TopicPage page) {
            super.messages(page);
            join(replaced);
          }
        };
    follow(Seek.beginning(), Visibility.DURABLE, listener);
    assertSeen("1 a", "2 b");
    store.topics().drop(EVENTS);
    advance(1);
    append(store.topics().create(EVENTS, TopicOptions.KEEP_ALL), messages);
    replaced.countDown();

    listener.assertEndedWith(NOT_A_TOPIC);
    assertSeen("1 a", "2 b");
  }

  @Test
  void whatHasLapsedIsCountedOnceAlsoBeforeWhatAPowerCutMayTake() {
    store.topics().alter(EVENTS, TopicOptions.KEEP_ALL.retainingMessages(2));
    append(events, "a", "b");
    CountDownLatch lapsed = new CountDownLatch(1);
    AtomicLong count = new AtomicLong();
    follow(
        Seek.beginning(),
        Visibility.DURABLE,
        page -> {
          note(page);
          count.addAndGet(page.lapsed());
          join(lapsed);
        });
    assertSeen("1 a", "2 b");
    append(events, "c");
    for (String value : List.of("d", "e", "f")) {
      events.append(events(value), CommitDurability.BUFFERED);
    }
    lapsed.countDown();
    eventually().untilAsserted(() -> assertThat(count).hasPositiveValue());
    store.flush();

    assertSeen("1 a", "2 b", "5 e", "6 f");
    assertThat(count).hasValue(2);
  }

  @Test
  void whoGoesOnWhereHeWasIsToldWhatHasLapsedSince() {
    append(events, "a", "b", "c", "d");
    events.removeBefore(4);
    AtomicLong lapsed = new AtomicLong();
    follow(
        Seek.after(1),
        Visibility.DURABLE,
        page -> {
          lapsed.addAndGet(page.lapsed());
          note(page);
        });

    assertSeen("4 d");
    assertThat(lapsed).hasValue(2);
  }

  @Test
  void whoGoesOnInATopicThatHasNotComeSoFarIsRefused() {
    append(events, "a");

    assertThat(refusal(() -> follow(Seek.after(2), Visibility.DURABLE, this::note)))
        .isEqualTo(POSITION_OUT_OF_RANGE);
  }

  /** Asks for one message, and then for as many as he is told to. */
  private static class Subscriber implements Flow.Subscriber<StoredTopicMessage> {
    private final List<Long> positions = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Flow.Subscription> subscription = new CompletableFuture<>();
    private final CompletableFuture<Throwable> error = new CompletableFuture<>();

    @Override
    public void onSubscribe(Flow.Subscription given) {
      subscription.complete(given);
    }

    @Override
    public void onNext(StoredTopicMessage message) {
      positions.add(message.position());
    }

    @Override
    public void onError(Throwable reason) {
      error.complete(reason);
    }

    @Override
    public void onComplete() {
      error.complete(new AssertionError("a topic has no end"));
    }

    private void assertGiven(long through) {
      List<Long> expected = LongStream.rangeClosed(1, through).boxed().toList();
      await().untilAsserted(() -> assertThat(positions).isEqualTo(expected));
    }
  }

  @Test
  void aSubscriberIsGivenAsManyAsHeAsksFor() {
    events.append(
        IntStream.range(0, 3000).mapToObj(i -> event("m" + i)).toList(), CommitDurability.SYNC);
    Subscriber subscriber = new Subscriber();
    events.publisher(Seek.beginning(), Visibility.DURABLE).subscribe(subscriber);
    Flow.Subscription subscription = subscriber.subscription.join();

    subscription.request(2);
    subscriber.assertGiven(2);
    subscription.request(Long.MAX_VALUE);
    subscriber.assertGiven(3000);
    append(events, "live");
    subscriber.assertGiven(3001);
    subscription.cancel();
    append(events, "too late");
    assertThat(subscriber.error).isNotDone();
  }

  @Test
  void aSubscriberAtTheEndIsGivenWhatComesFromThenOn() {
    CountDownLatch appended = new CountDownLatch(1);
    Subscriber subscriber =
        new Subscriber() {
          @Override
          public void onSubscribe(Flow.Subscription given) {
            join(appended);
            super.onSubscribe(given);
          }
        };
    events.publisher(Seek.end(), Visibility.DURABLE).subscribe(subscriber);
    append(events, "a");
    appended.countDown();
    subscriber.subscription.join().request(9);

    subscriber.assertGiven(1);
    subscriber.subscription.join().cancel();
  }

  @Test
  void aSubscriberToWhatIsNoTopicIsTold() {
    store.topics().drop(EVENTS);
    Subscriber subscriber = new Subscriber();
    events.publisher(Seek.end(), Visibility.DURABLE).subscribe(subscriber);

    assertThat(refusal(() -> throwAgain(subscriber.error.join()))).isEqualTo(NOT_A_TOPIC);
  }

  private static void throwAgain(Throwable error) throws Throwable {
    throw error;
  }

  @Test
  void aSubscriberWhoAsksForNothingIsTold() {
    Subscriber subscriber = new Subscriber();
    events.publisher(Seek.beginning(), Visibility.DURABLE).subscribe(subscriber);
    subscriber.subscription.join().request(0);

    assertThat(subscriber.error.join()).isInstanceOf(IllegalArgumentException.class);
  }
}
