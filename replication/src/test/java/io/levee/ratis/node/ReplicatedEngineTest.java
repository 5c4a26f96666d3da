package io.levee.ratis.node;

import static io.levee.ratis.TestReplicas.LIMIT;
import static io.levee.testkit.contract.ErrorCodes.assertCode;
import static io.levee.testkit.contract.ErrorCodes.hasCode;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.engine.GuardedEngine;
import io.levee.engine.KeyRange;
import io.levee.engine.ScanVisitor;
import io.levee.engine.WritePipeline;
import io.levee.engine.WritePipeline.PendingWrite;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreCheck;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.engine.EngineOptions;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.ratis.Queues;
import io.levee.ratis.log.Command;
import io.levee.ratis.log.ReplicationFormat;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.Receipt;
import io.levee.store.StoreException;
import io.levee.store.StoreTransaction;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiPredicate;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Batches in flight. {@link SubmitOrderTest} checks that Ratis behaves like {@link ManualRaft}. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class ReplicatedEngineTest {

  private static final KeyRange KEYS = KeyRange.prefix(bytes("~"));
  private static final Destination QUEUE = Destination.queue("orders");

  /** After this many slow commits in a row, the store overlaps the next ones. */
  private static final int SLOW_COMMITS = 16;

  private Engine local;
  private ManualRaft raft;
  private TermLease lease;
  private Engine engine;
  private WritePipeline pipeline;
  private LevelDbMessageStore store;
  private volatile long latencyNanos;

  @BeforeEach
  void open(@TempDir Path directory) {
    local = LevelDbEngine.open(directory, EngineOptions.defaults()).engine();
    raft = new ManualRaft(local);
    lead();
  }

  private void lead() {
    lease = new TermLease(this::submit, "a", ManualRaft.TERM);
    engine =
        new GuardedEngine(
            new ReplicatedEngine(
                local, lease, () -> Long.MAX_VALUE, () -> ReplicationFormat.CURRENT));
    pipeline = engine.pipeline().orElseThrow();
  }

  private CompletableFuture<Long> submit(Command command) {
    for (long end = System.nanoTime() + latencyNanos; System.nanoTime() - end < 0; ) {
      LockSupport.parkNanos(latencyNanos);
    }
    return raft.submit(command);
  }

  @AfterEach
  void close() {
    lease.end("the test is over");
    if (store != null) {
      store.close();
    }
    local.close();
  }

  @Test
  void plannersSeeBatchesInFlightAndReadersOnlyCommittedOnes() {
    Random random = new Random(69);
    Map<String, String> planned = new TreeMap<>();
    Map<String, String> committed = Map.of();
    Queue<Map<String, String>> afterEach = new ArrayDeque<>();
    List<PendingWrite> inFlight = new ArrayList<>();
    List<PendingWrite> applied = new ArrayList<>();
    Batch batch = new Batch();
    for (int step = 0; step < 500; step++) {
      int action = random.nextInt(3);
      if (action == 0) {
        for (int i = random.nextInt(4); i >= 0; i--) {
          String key = key(random.nextInt(8));
          if (random.nextBoolean()) {
            batch.put(bytes(key), bytes(step + "." + i));
            planned.put(key, step + "." + i);
          } else {
            batch.delete(bytes(key));
            planned.remove(key);
          }
        }
        inFlight.add(pipeline.begin(batch, Durability.SYNC));
        afterEach.add(new TreeMap<>(planned));
        batch.clear();
      } else if (action == 1 && !inFlight.isEmpty()) {
        raft.commitNext();
        committed = afterEach.remove();
        applied.add(inFlight.remove(0));
      } else if (!applied.isEmpty()) {
        applied.remove(random.nextInt(applied.size())).confirm();
      }

      int limit = 1 + random.nextInt(8);
      assertScan(pipeline::scan, planned, limit);
      assertScan(engine::scan, committed, limit);
      String key = key(random.nextInt(8));
      assertThat(pipeline.get(bytes(key)).map(ReplicatedEngineTest::text).orElse(null))
          .isEqualTo(planned.get(key));
      assertThat(engine.get(bytes(key)).map(ReplicatedEngineTest::text).orElse(null))
          .isEqualTo(committed.get(key));
    }
  }

  @Test
  void nothingIsSubmittedAfterARefusalButEarlierBatchesStillCommit() {
    PendingWrite first = begin("~a", "1");
    raft.refuseNext();
    PendingWrite refused = begin("~b", "2");
    PendingWrite later = begin("~c", "3");
    assertThat(raft.uncommitted()).isOne();

    raft.release();

    first.confirm();
    assertTakenOver(later::confirm);
    assertTakenOver(refused::confirm);
    assertScan(local::scan, Map.of("~a", "1"), 9);
  }

  @Test
  void aWriteThatBypassesThePipelineCannotOvertakeARefusal() {
    raft.release();
    raft.refuseNext();
    begin("~a", "1");

    assertTakenOver(() -> engine.write(batch("~b", "2"), Durability.SYNC));
    assertScan(local::scan, Map.of(), 9);
  }

  @Test
  void anEmptyBatchFailsWithTheBatchBeforeIt() {
    begin("~a", "1");
    PendingWrite empty = pipeline.begin(new Batch(), Durability.SYNC);

    raft.failNext();

    assertTakenOver(empty::confirm);
    assertThat(lease.isValid()).isFalse();
  }

  @Test
  void aBatchOfSeveralEntriesFollowsTheEarlierOnesOneEntryAtATime() {
    String large = "x".repeat(2 * Command.MAX_PART_BYTES);
    PendingWrite first = begin("~a", "1");
    CompletableFuture<PendingWrite> second =
        CompletableFuture.supplyAsync(() -> begin("~a", large), task -> new Thread(task).start());

    for (int entry = 0; entry < 4; entry++) {
      awaitUncommitted(1);
      raft.commitNext();
    }

    second.join().confirm();
    assertScan(pipeline::scan, Map.of("~a", large), 9);
    first.confirm();
    assertScan(engine::scan, Map.of("~a", large), 9);
  }

  @Test
  void nothingFollowsARefusedPartOfABatch() {
    CompletableFuture<PendingWrite> large =
        CompletableFuture.supplyAsync(
            () -> begin("~a", "x".repeat(2 * Command.MAX_PART_BYTES)),
            task -> new Thread(task).start());
    awaitUncommitted(1);
    raft.refuseNext();
    raft.release();

    assertThat(large).failsWithin(LIMIT);
    assertTakenOver(() -> begin("~b", "2"));
    lead();
    lease.commit(new Command.Barrier(ManualRaft.TERM));
    begin("~c", "3").confirm();
    assertScan(engine::scan, Map.of("~c", "3"), 9);
  }

  @Test
  void aStoreKeepsTwoCommitsInFlightEvenIfTheyAreBuffered() {
    openSlowStore();
    CompletableFuture<Receipt> first = send("1", 1);
    CompletableFuture<Receipt> second = send("2", 2);
    CompletableFuture<Receipt> third = send("3");
    waitFor(() -> raft.uncommitted() > 2 || waitsIn("levee-committer", "GroupPipeline"));
    assertThat(Queues.bodies(store, "orders")).isEmpty();

    raft.commitNext();
    assertThat(first).succeedsWithin(LIMIT);
    awaitUncommitted(2);
    assertThat(second).isNotDone();
    assertThat(Queues.bodies(store, "orders")).containsExactly("1");

    raft.release();
    assertThat(third).succeedsWithin(LIMIT);
    assertThat(Queues.bodies(store, "orders")).containsExactly("1", "2", "3");
    assertThat(raft.mostUncommitted()).isEqualTo(2);
  }

  @Test
  void theEndOfTheLeaseFailsEveryCommitAndTheNextStoreContinues() {
    openSlowStore();
    List<CompletableFuture<Receipt>> commits = List.of(send("1", 1), send("2", 2), send("3"));

    lease.end("a commit has waited too long");

    commits.forEach(ReplicatedEngineTest::assertTakenOver);
    reopenAndSend("4");
    assertThat(Queues.bodies(store, "orders")).containsExactly("1", "2", "4");
  }

  @Test
  void aRefusalDoesNotFailACommitThatAlreadyAwaitsItsReply() {
    openSlowStore();
    CompletableFuture<Receipt> first = send("1", 1);
    waitFor(() -> waitsIn("levee-sync", "TermLease"));
    raft.refuseNext();
    CompletableFuture<Receipt> refused = send("2");
    waitFor(() -> !raft.willRefuse());

    raft.release();

    assertThat(first).succeedsWithin(LIMIT);
    assertTakenOver(refused);
    reopenAndSend("3");
    assertThat(Queues.bodies(store, "orders")).containsExactly("1", "3");
  }

  @Test
  void aCloseWaitsForTheCommitsInFlight() {
    openSlowStore();
    List<CompletableFuture<Receipt>> commits = List.of(send("1", 1), send("2", 2));
    Thread closing = Thread.ofPlatform().start(store::close);
    waitFor(() -> closing.getState() == Thread.State.WAITING);

    raft.release();

    commits.forEach(commit -> assertThat(commit).succeedsWithin(LIMIT));
    waitFor(() -> !lease.isValid());
  }

  private static boolean waitsIn(String threadName, String className) {
    return Thread.getAllStackTraces().entrySet().stream()
        .filter(thread -> thread.getKey().getName().equals(threadName))
        .filter(thread -> thread.getValue().length > 0)
        .filter(thread -> thread.getValue()[0].getMethodName().equals("park"))
        .flatMap(thread -> Arrays.stream(thread.getValue()))
        .anyMatch(frame -> frame.getClassName().endsWith("." + className));
  }

  private void openStore() {
    store =
        LevelDbMessageStore.open(
            engine, StoreOptions.DEFAULT.withDiskReserveBytes(0).withHousekeepingIntervalMillis(0));
  }

  private void openSlowStore() {
    latencyNanos = 1_000_000;
    raft.release();
    openStore();
    store.declare(QUEUE);
    for (int i = 0; i < SLOW_COMMITS; i++) {
      store.collections().declare("c" + i);
    }
    raft.hold();
  }

  private void reopenAndSend(String body) {
    store.close();
    raft.release();
    lead();
    openStore();
    Queues.send(store, "orders", body);
    assertThat(StoreCheck.faults(local)).isEmpty();
  }

  private CompletableFuture<Receipt> send(String body) {
    StoreTransaction transaction = store.begin();
    transaction.enqueue(QUEUE, Message.of(Bytes.EMPTY, Bytes.utf8(body)));
    return transaction.commitAsync(CommitDurability.BUFFERED);
  }

  private CompletableFuture<Receipt> send(String body, int inFlight) {
    CompletableFuture<Receipt> commit = send(body);
    awaitUncommitted(inFlight);
    return commit;
  }

  private void awaitUncommitted(int entries) {
    waitFor(() -> raft.uncommitted() == entries);
  }

  private static void waitFor(Callable<Boolean> condition) {
    await().atMost(LIMIT).pollInterval(Duration.ofMillis(2)).until(condition);
  }

  private PendingWrite begin(String key, String value) {
    return pipeline.begin(batch(key, value), Durability.SYNC);
  }

  private static Batch batch(String key, String value) {
    Batch batch = new Batch();
    batch.put(bytes(key), bytes(value));
    return batch;
  }

  private static void assertScan(
      BiPredicate<KeyRange, ScanVisitor> scan, Map<String, String> expected, int limit) {
    List<Map.Entry<String, String>> found = new ArrayList<>();
    boolean exhausted =
        scan.test(
            KEYS,
            (key, value) -> {
              found.add(Map.entry(text(key), text(value)));
              return found.size() < limit;
            });
    assertThat(found).isEqualTo(expected.entrySet().stream().limit(limit).toList());
    assertThat(exhausted).isEqualTo(expected.size() < limit);
  }

  private static void assertTakenOver(ThrowingCallable call) {
    assertCode(EngineException.Code.TAKEN_OVER, call);
  }

  private static void assertTakenOver(CompletableFuture<Receipt> commit) {
    assertThatThrownBy(commit::join).cause().satisfies(hasCode(StoreException.Code.TAKEN_OVER));
  }

  /** Half of the keys end in a byte that is negative if it is read as signed. */
  private static String key(int number) {
    return "~" + (char) (32 * number);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(ISO_8859_1);
  }

  private static String text(byte[] bytes) {
    return new String(bytes, ISO_8859_1);
  }
}
