package io.levee.leveldb.commit;

import static io.levee.leveldb.MemoryStores.NO_UPKEEP;
import static io.levee.store.CommitDurability.BUFFERED;
import static io.levee.store.CommitDurability.SYNC;
import static io.levee.testkit.contract.Commits.put;
import static io.levee.testkit.contract.ErrorCodes.hasCode;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.engine.WritePipeline.PendingWrite;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.engine.EngineOptions;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.PageRequest;
import io.levee.store.Position;
import io.levee.store.Receipt;
import io.levee.store.StoreException;
import io.levee.store.StoreTransaction;
import io.levee.store.Subscriptions.Start;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicOptions;
import io.levee.testkit.StoreText;
import io.levee.testkit.process.Platform;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** A store on a slow disk, whose syncs end when the test says so. */
@EnabledIf(
    value = "io.levee.testkit.process.Platform#canOverlapSyncs",
    disabledReason = Platform.NEEDS_OVERLAPPING_SYNCS)
final class OverlappingSyncsTest {

  private static final Destination QUEUE = Destination.queue("orders");
  private static final Message MESSAGE = Message.of(Bytes.EMPTY, Bytes.wrap(new byte[] {1}));
  private static final Bytes KEY = Bytes.wrap(new byte[] {2});
  private static final Destination TOPIC = Destination.topic("prices");
  private static final BranchId BRANCH = new BranchId(1, KEY, KEY);

  /** One for each write that has reached its confirmation while {@link #holding} was set. */
  private final List<CompletableFuture<Void>> syncs = new CopyOnWriteArrayList<>();

  private volatile boolean holding;
  private volatile Runnable afterPlannerRead = () -> {};
  private LevelDbMessageStore store;

  @BeforeEach
  void openOnASlowDisk(@TempDir Path directory) {
    Engine engine = LevelDbEngine.open(directory, EngineOptions.defaults()).engine();
    store = LevelDbMessageStore.open(new SlowDisk(engine), NO_UPKEEP);
    store.declare(QUEUE);
    for (int i = 0; i < SyncPolicy.WINDOW; i++) {
      store.collections().declare("c" + i);
    }
  }

  @AfterEach
  void closeStore() {
    holding = false;
    syncs.forEach(sync -> sync.complete(null));
    store.close();
  }

  @Test
  void aLaterSyncStartsAtOnceButIsConfirmedAfterTheEarlierOne() throws Exception {
    List<Integer> order = new CopyOnWriteArrayList<>();
    CompletableFuture<Receipt> first = hold(SYNC, tx -> enqueueAndNote(tx, order, 1));
    CompletableFuture<Receipt> second = hold(SYNC, tx -> enqueueAndNote(tx, order, 2));
    CompletableFuture<Receipt> third = hold(BUFFERED, tx -> enqueueAndNote(tx, order, 3));

    syncs.get(2).complete(null);
    syncs.get(1).complete(null);
    assertStaysOpen(second, third);
    assertThat(count()).isZero();
    syncs.get(0).complete(null);

    assertThat(third.get(1, MINUTES).commitNumber()).isEqualTo(first.get().commitNumber() + 2);
    assertThat(order).containsExactly(1, 2, 3);
    assertThat(count()).isEqualTo(3);
  }

  @Test
  void readersSeeNothingOfAnUnconfirmedCommit() throws Exception {
    CompletableFuture<Receipt> first = hold(SYNC, tx -> tx.enqueue(QUEUE, MESSAGE));
    CompletableFuture<Receipt> second =
        hold(
            SYNC,
            tx -> {
              tx.enqueue(QUEUE, MESSAGE);
              tx.put("c0", KEY, KEY);
            });

    syncs.get(0).complete(null);

    assertThat(store.status().commitNumber())
        .isLessThanOrEqualTo(first.get(1, MINUTES).commitNumber());
    assertThat(count()).isOne();
    assertThat(store.collections().get("c0", KEY)).isEmpty();
    syncs.get(1).complete(null);
    second.get(1, MINUTES);
    assertThat(store.collections().get("c0", KEY)).contains(KEY);
  }

  @Test
  void subscriptionShowsEachAcknowledgementOnlyOnceItIsConfirmed() throws Exception {
    subscribeToThreeMessages();
    CompletableFuture<Receipt> ahead = hold(SYNC, tx -> tx.settle(TOPIC, KEY, 2));
    CompletableFuture<Receipt> head = hold(SYNC, tx -> tx.settle(TOPIC, KEY, 1));
    CompletableFuture<Void> purge = hold(() -> store.purge(TOPIC));
    assertPending(1L, 2L, 3L);

    confirm(0, ahead);
    assertPending(1L, 3L);
    confirm(1, head);
    assertPending(3L);
    confirm(2, purge);
    assertPending();
  }

  @Test
  void subscriptionShowsAPrepareAndItsRollbackOnlyOnceTheyAreConfirmed() throws Exception {
    subscribeToThreeMessages();
    StoreTransaction work = store.begin();
    work.settle(TOPIC, KEY, 2);

    CompletableFuture<Void> prepare = hold(() -> store.dtx().prepare(BRANCH, work));
    assertPending(1L, 2L, 3L);
    confirm(0, prepare);
    CompletableFuture<Void> rollback = hold(() -> store.dtx().rollback(BRANCH));
    assertPending(1L, 3L);
    confirm(1, rollback);
    assertPending(1L, 2L, 3L);
  }

  @Test
  void noReadSeesUnconfirmedBranchesAppendsOrRemovals() throws Exception {
    subscribeToThreeMessages();
    store.topics().create("events", TopicOptions.KEEP_ALL);
    StoreTransaction work = store.begin();
    work.acknowledge(enqueueNow());
    work.enqueue(QUEUE, MESSAGE);
    store.dtx().prepare(BRANCH, work);
    String confirmed = StoreText.describe(store);

    List<CompletableFuture<?>> commits =
        List.of(
            hold(() -> store.dtx().commit(BRANCH)),
            hold(SYNC, tx -> tx.append("events", TopicMessage.of(KEY))),
            hold(() -> store.subscriptions().unsubscribe(TOPIC, KEY)));

    assertThat(StoreText.describe(store)).isEqualTo(confirmed);
    assertThat(store.workQueue(QUEUE).receive(0)).isEmpty();
    for (int i = 0; i < commits.size(); i++) {
      confirm(i, commits.get(i));
      assertThat(StoreText.describe(store)).isNotEqualTo(confirmed);
      confirmed = StoreText.describe(store);
    }
    holding = false;
    assertThat(store.workQueue(QUEUE).receive(0)).isPresent();
  }

  @Test
  void aResultThatDependsOnAnUnconfirmedCommitWaitsForIt() throws Exception {
    Position position = enqueueNow();
    CompletableFuture<Receipt> first = hold(SYNC, tx -> tx.acknowledge(position));
    CompletableFuture<Receipt> again = submit(SYNC, tx -> tx.acknowledge(position));
    assertStaysOpen(again);
    assertThat(store.read(position)).isPresent();

    syncs.get(0).complete(null);

    assertThat(first.get(1, MINUTES).appliedCount()).isOne();
    assertThat(again.get(1, MINUTES).appliedCount()).isZero();
    assertThat(count()).isZero();
  }

  @Test
  void aFailedSyncFailsTheLaterCommitsAlthoughTheirSyncsSucceeded() throws Exception {
    CompletableFuture<Receipt> before = hold(SYNC, tx -> tx.enqueue(QUEUE, MESSAGE));
    CompletableFuture<Receipt> failing = hold(SYNC, tx -> tx.enqueue(QUEUE, MESSAGE));
    CompletableFuture<Receipt> after = hold(SYNC, tx -> tx.enqueue(QUEUE, MESSAGE));

    syncs.get(2).complete(null);
    syncs.get(1).completeExceptionally(new EngineException(EngineException.Code.FAILED, "EIO"));
    syncs.get(0).complete(null);

    assertThat(before.get(1, MINUTES).appliedCount()).isOne();
    for (CompletableFuture<Receipt> lost : List.of(failing, after)) {
      assertThatThrownBy(() -> lost.get(1, MINUTES))
          .cause()
          .satisfies(hasCode(StoreException.Code.STORE_FAILED));
    }
  }

  @Test
  void aCommitThatChangesNothingFailsIfAnEarlierSyncFailsWhileItIsPlanned() {
    CompletableFuture<Receipt> first = hold(SYNC, tx -> tx.put("c0", KEY, KEY));
    afterPlannerRead =
        () -> {
          syncs.get(0).completeExceptionally(new IllegalStateException("EIO"));
          await()
              .pollInterval(Duration.ofMillis(2))
              .during(Duration.ofMillis(50))
              .until(first::isDone);
        };

    CompletableFuture<Receipt> again = submit(BUFFERED, tx -> tx.delete("c1", KEY));

    assertThatThrownBy(() -> again.get(1, MINUTES)).hasCauseInstanceOf(StoreException.class);
  }

  @Test
  void commitsBeyondTheLimitShareTheNextSync() throws Exception {
    for (int i = 0; i < SyncPolicy.MAX_SYNCS; i++) {
      var _ = hold(SYNC, tx -> tx.enqueue(QUEUE, MESSAGE));
    }
    CompletableFuture<Receipt> one = submit(SYNC, tx -> tx.enqueue(QUEUE, MESSAGE));
    CompletableFuture<Receipt> other = submit(SYNC, tx -> tx.enqueue(QUEUE, MESSAGE));
    assertStaysOpen(one, other);
    assertThat(syncs).hasSize(SyncPolicy.MAX_SYNCS);

    holding = false;
    syncs.forEach(sync -> sync.complete(null));

    assertThat(one.get(1, MINUTES).commitNumber()).isEqualTo(other.get(1, MINUTES).commitNumber());
  }

  @Test
  void aCallerThatWaitsForAnEarlierSyncCanBeInterrupted() {
    var _ = hold(SYNC, tx -> tx.enqueue(QUEUE, MESSAGE));
    Supplier<Position> interrupted =
        () -> {
          Thread.currentThread().interrupt();
          return enqueueNow();
        };

    assertThatThrownBy(() ->
            CompletableFuture.supplyAsync(interrupted, task -> new Thread(task).start())
                .get(1, MINUTES))
        .cause()
        .satisfies(hasCode(StoreException.Code.INTERRUPTED));
  }

  @Test
  void closeWaitsForARunningSync() throws Exception {
    CompletableFuture<Receipt> commit = hold(SYNC, tx -> tx.enqueue(QUEUE, MESSAGE));
    CompletableFuture<Void> close = CompletableFuture.runAsync(store::close);
    assertStaysOpen(close);

    syncs.get(0).complete(null);

    close.get(1, MINUTES);
    assertThat(commit).isCompleted();
  }

  @Test
  void aCallbackThatWouldWaitForItsOwnThreadIsRefused() {
    CompletableFuture<Receipt> commit =
        submit(
            SYNC,
            tx -> {
              tx.enqueue(QUEUE, MESSAGE);
              tx.beforeVisible(receipt -> enqueueNow());
            });

    assertThatThrownBy(() -> commit.get(1, MINUTES))
        .rootCause()
        .hasMessageContaining("it would deadlock");
  }

  /** A second subscription keeps the acknowledged messages in the topic. */
  private void subscribeToThreeMessages() {
    store.declare(TOPIC);
    store.subscriptions().subscribe(TOPIC, KEY, Bytes.EMPTY, Start.AT_FIRST);
    store.subscriptions().subscribe(TOPIC, Bytes.utf8("other"), Bytes.EMPTY, Start.AT_FIRST);
    StoreTransaction tx = store.begin();
    for (int i = 0; i < 3; i++) {
      tx.enqueue(TOPIC, MESSAGE);
    }
    tx.commit();
  }

  private void assertPending(Long... sequences) {
    assertThat(store.subscriptions().browse(TOPIC, KEY, PageRequest.first(10)).items())
        .extracting(message -> message.position().sequence())
        .containsExactly(sequences);
    assertThat(LongStream.of(1, 2, 3).filter(n -> store.subscriptions().isPending(TOPIC, KEY, n)))
        .containsExactly(sequences);
  }

  private void confirm(int sync, CompletableFuture<?> commit) throws Exception {
    syncs.get(sync).complete(null);
    commit.get(1, MINUTES);
  }

  private static void enqueueAndNote(StoreTransaction tx, List<Integer> order, int number) {
    tx.enqueue(QUEUE, MESSAGE);
    tx.beforeVisible(receipt -> order.add(number));
  }

  private Position enqueueNow() {
    return put(store, QUEUE, MESSAGE);
  }

  private long count() {
    return store.find(QUEUE).orElseThrow().messageCount();
  }

  private CompletableFuture<Receipt> submit(
      CommitDurability durability, Consumer<StoreTransaction> work) {
    StoreTransaction tx = store.begin();
    work.accept(tx);
    return tx.commitAsync(durability);
  }

  /** Returns when the commit is written and its confirmation has begun. */
  private CompletableFuture<Receipt> hold(
      CommitDurability durability, Consumer<StoreTransaction> work) {
    return startHeld(() -> submit(durability, work));
  }

  private CompletableFuture<Void> hold(Runnable blockingCall) {
    return startHeld(
        () -> CompletableFuture.runAsync(blockingCall, task -> new Thread(task).start()));
  }

  private <T> CompletableFuture<T> startHeld(Supplier<CompletableFuture<T>> start) {
    holding = true;
    int before = syncs.size();
    CompletableFuture<T> commit = start.get();
    await().pollInterval(Duration.ofMillis(2)).until(() -> syncs.size() > before);
    return commit;
  }

  private static void assertStaysOpen(CompletableFuture<?>... futures) {
    await()
        .pollInterval(Duration.ofMillis(10))
        .during(Duration.ofMillis(100))
        .until(() -> !CompletableFuture.anyOf(futures).isDone());
  }

  private final class SlowDisk extends OverlappingEngine {
    SlowDisk(Engine engine) {
      super(engine);
    }

    @Override
    public void write(Batch batch, Durability durability) {
      long end = System.nanoTime() + SyncPolicy.SLOW_SYNC_NANOS;
      super.write(batch, durability);
      while (System.nanoTime() < end) {
        LockSupport.parkNanos(SyncPolicy.SLOW_SYNC_NANOS);
      }
    }

    /** The store must find out by itself that this disk is slow. */
    @Override
    public <T> Optional<T> service(Class<T> type) {
      return Optional.empty();
    }

    @Override
    protected PendingWrite begin(Batch batch, Durability durability) {
      PendingWrite write = super.begin(batch, durability);
      return () -> {
        if (holding) {
          CompletableFuture<Void> sync = new CompletableFuture<>();
          syncs.add(sync);
          if (holding) { // otherwise closeStore may have missed this one
            sync.join();
          }
        }
        write.confirm();
      };
    }

    @Override
    protected void afterPlannerRead() {
      afterPlannerRead.run();
    }
  }
}
