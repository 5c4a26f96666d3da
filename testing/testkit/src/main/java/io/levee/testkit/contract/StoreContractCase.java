package io.levee.testkit.contract;

import static io.levee.store.StoreException.Code;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import io.levee.store.DtxStore.Vote;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.Page;
import io.levee.store.PageRequest;
import io.levee.store.Position;
import io.levee.store.Receipt;
import io.levee.store.Receipt.Outcome;
import io.levee.store.StoreException;
import io.levee.store.StoreTransaction;
import io.levee.store.StoredMessage;
import io.levee.store.SubscriptionInfo;
import io.levee.testkit.ManualClock;
import io.levee.testkit.StoreFixture;
import io.levee.testkit.StoreLimits;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/**
 * What every part of the contract starts from: an empty store with a clock that stands still, and
 * the words that the tests are written in. Every store that a test opened is checked when it
 * closes.
 */
public abstract class StoreContractCase {

  public static final Destination ORDERS = Destination.queue("orders");
  public static final Destination BILLS = Destination.queue("bills");
  public static final Destination NEWS = Destination.topic("news");
  public static final Destination DEAD = Destination.deadLetterChannel("dead");

  /** The common pool may have too few threads for tasks that block or must run at once. */
  public static final Executor NEW_THREAD = task -> Thread.ofPlatform().daemon().start(task);

  public final ManualClock clock = new ManualClock(Instant.parse("2026-03-01T12:00:00Z"));

  public MessageStore store;
  public StoreLimits limits;

  private StoreFixture fixture;

  public abstract StoreFixture newFixture();

  @BeforeEach
  public void openStore() {
    fixture = newFixture();
    limits = fixture.limits();
    store = fixture.open(clock);
  }

  @AfterEach
  public void closeStore() {
    try {
      closeAndCheck();
    } finally {
      fixture.close();
    }
  }

  /** Closes the store and opens it again over what it left. */
  public void reopen() {
    closeAndCheck();
    store = fixture.open(clock);
  }

  /** Like {@link #reopen}, but the store then takes its time from the system clock. */
  public void reopenWithSystemClock() {
    closeAndCheck();
    store = fixture.open(InstantSource.system());
  }

  private void closeAndCheck() {
    store.close();
    assertThat(fixture.check()).as("what the check of the closed store finds").isEmpty();
  }

  public Receipt commit(Consumer<StoreTransaction> work) {
    return Commits.commit(store, work);
  }

  public Vote prepare(BranchId branch, Consumer<StoreTransaction> work) {
    return Commits.prepare(store, branch, work);
  }

  /** The one outcome of a transaction of one operation. */
  public Outcome outcomeOf(Consumer<StoreTransaction> operation) {
    return commit(operation).outcomes().get(0);
  }

  public Receipt.Status statusOf(Consumer<StoreTransaction> operation) {
    return outcomeOf(operation).status();
  }

  /** Stores one message and answers where it lies. */
  public Position put(Destination destination, Message message) {
    return Commits.put(store, destination, message);
  }

  public Position put(Destination destination, String body) {
    return put(destination, message(body));
  }

  public List<Position> putAll(Destination destination, String... bodies) {
    return Arrays.stream(bodies).map(body -> put(destination, body)).toList();
  }

  /** Stores {@code count} messages in one commit, and returns their positions. */
  public List<Position> putMany(Destination destination, int count) {
    Receipt receipt =
        commit(tx ->
            IntStream.range(0, count).forEach(i -> tx.enqueue(destination, message("m" + i))));
    return receipt.outcomes().stream().map(outcome -> outcome.position().orElseThrow()).toList();
  }

  public static Message message(String body) {
    return Message.of(Bytes.utf8("h"), Bytes.utf8(body));
  }

  /** A body of {@code size} bytes, no two neighbouring pieces of which are alike. */
  public static Bytes bytes(int size) {
    byte[] bytes = new byte[size];
    for (int i = 0; i < size; i++) {
      bytes[i] = (byte) (i * 31 + i / 251);
    }
    return Bytes.wrap(bytes);
  }

  /** The small bodies of lane 0, in order. */
  public List<String> bodies(Destination destination) {
    return bodies(destination, 0);
  }

  public List<String> bodies(Destination destination, int lane) {
    return bodiesOf(store.browse(destination, PageRequest.first(1000).inLane(lane)));
  }

  public static List<String> bodiesOf(Page<StoredMessage> page) {
    return page.items().stream().map(StoreContractCase::bodyOf).toList();
  }

  public static String bodyOf(StoredMessage message) {
    return message.body().orElseThrow().toUtf8();
  }

  public StoredMessage stored(Position position) {
    return store.read(position).orElseThrow();
  }

  public DestinationInfo info(Destination destination) {
    return store.find(destination).orElseThrow();
  }

  /** The subscription {@code name} of {@link #NEWS}. */
  public SubscriptionInfo found(Bytes name) {
    return store.subscriptions().find(NEWS, name).orElseThrow();
  }

  public List<String> pending(Bytes name) {
    return bodiesOf(store.subscriptions().browse(NEWS, name, PageRequest.first(1000)));
  }

  public void assertPending(Bytes name, long count, long bytes) {
    assertThat(found(name).pendingCount()).isEqualTo(count);
    assertThat(found(name).pendingBytes()).isEqualTo(bytes);
  }

  public void advance(long millis) {
    clock.advance(Duration.ofMillis(millis));
  }

  /** Everything in pages of {@code limit}; each page but the last must hold as many. */
  public static <T> List<T> inPages(
      int limit, Function<Long, Page<T>> page, Function<T, Long> sequence) {
    List<T> all = new ArrayList<>();
    Page<T> next = page.apply(0L);
    while (next.more()) {
      assertThat(next.items()).as("a page with more after it").hasSize(limit);
      all.addAll(next.items());
      next = page.apply(sequence.apply(next.items().get(limit - 1)));
    }
    all.addAll(next.items());
    return all;
  }

  /**
   * Polls without Awaitility's initial delay of 100 ms. Use plain {@code await()} where that delay
   * is what gives background work the time to do something wrong.
   */
  public static ConditionFactory eventually() {
    return await().pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(5));
  }

  /** Starts {@code call} on another thread, and returns once it is in a timed wait. */
  public static <T> CompletableFuture<T> blocked(Supplier<T> call) {
    return CompletableFuture.supplyAsync(call, StoreContractCase::startAndAwaitBlocked);
  }

  /** Starts {@code task} on a new thread, and returns that once it is in a timed wait. */
  public static Thread startAndAwaitBlocked(Runnable task) {
    Thread thread = Thread.ofPlatform().daemon().start(task);
    eventually().until(() -> thread.getState() == Thread.State.TIMED_WAITING);
    return thread;
  }

  /** Waits for {@code latch} where no checked exception may be thrown. */
  public static void join(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Why {@code call} is refused. */
  public static Code refusal(ThrowingCallable call) {
    Throwable thrown = catchThrowableOfType(Throwable.class, call);
    assertThat(thrown).as("a refusal").isNotNull();
    Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
    assertThat(cause).isInstanceOf(StoreException.class);
    return ((StoreException) cause).code();
  }

  /** Why a transaction is refused. */
  public Code refusalOf(Consumer<StoreTransaction> work) {
    return refusal(() -> commit(work));
  }
}
