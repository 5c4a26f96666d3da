package io.levee.ratis.node;

import static io.levee.testkit.contract.ErrorCodes.assertCode;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.Engine;
import io.levee.engine.GuardedEngine;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.engine.EngineOptions;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.Keys;
import io.levee.ratis.Queues;
import io.levee.ratis.log.Command;
import io.levee.ratis.log.ReplicationFormat;
import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.Receipt;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import io.levee.store.StoreTransaction;
import io.levee.store.topic.Appended;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Large values travel ahead of their commit, so that no large batch holds up the others. */
final class StagedCommitsTest {

  private static final Destination QUEUE = Destination.queue("orders");
  private static final Bytes KEY = Bytes.utf8("key");
  private static final int LARGE = 5_000_000;

  private final List<Integer> batchSizes = new CopyOnWriteArrayList<>();
  private Engine local;
  private ManualRaft raft;
  private TermLease lease;
  private LevelDbMessageStore store;
  private volatile int format = ReplicationFormat.CURRENT;
  private volatile long followersDiskBytes = Long.MAX_VALUE;

  /** Runs on the writer's thread, before the third batch from the last {@link #open}. */
  private volatile Runnable duringStaging = () -> {};

  @BeforeEach
  void create(@TempDir Path directory) {
    local = LevelDbEngine.open(directory, EngineOptions.defaults()).engine();
    raft = new ManualRaft(local);
    raft.release();
    open(StoreOptions.DEFAULT);
  }

  private void open(StoreOptions options) {
    if (store != null) {
      store.close();
    }
    lease = new TermLease(this::submit, "a", ManualRaft.TERM);
    Engine engine =
        new GuardedEngine(
            new ReplicatedEngine(local, lease, () -> followersDiskBytes, () -> format));
    store =
        LevelDbMessageStore.open(
            engine, options.withMaxValueBytes(64 << 20).withHousekeepingIntervalMillis(0));
    store.declare(QUEUE);
    store.collections().declare("values");
    store.topics().createIfAbsent("log", TopicOptions.KEEP_ALL);
    batchSizes.clear();
  }

  private CompletableFuture<Long> submit(Command command) {
    if (command instanceof Command.Part part && part.offset() == 0) {
      batchSizes.add(part.totalBytes());
      if (batchSizes.size() == 3) {
        duringStaging.run();
      }
    }
    return raft.submit(command);
  }

  @AfterEach
  void close() {
    store.close();
    local.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aValueALogMessageAndABodyTravelInSmallBatches(boolean twoPhase) {
    StoreTransaction transaction = put(KEY, random(1));
    Appended appended = transaction.append("log", List.of(TopicMessage.of(random(2))));
    transaction.enqueue(QUEUE, Message.of(Bytes.EMPTY, random(3)));
    transaction.put("values", Bytes.utf8("empty"), Bytes.EMPTY);
    if (twoPhase) {
      store.dtx().prepare(branch(), transaction);
      store.dtx().commit(branch());
    } else {
      transaction.commit();
    }

    assertThat(batchSizes).isNotEmpty().allMatch(size -> size <= Command.MAX_PART_BYTES);
    assertThat(appended.first()).isEqualTo(1);
    assertThat(appended.last()).isEqualTo(1);
    assertThat(store.metrics().refusals()).isZero();
    assertThat(unfinishedBodies()).isZero();
    open(StoreOptions.DEFAULT);
    assertThat(store.collections().get("values", KEY)).contains(random(1));
    assertThat(store.collections().get("values", Bytes.utf8("empty"))).contains(Bytes.EMPTY);
    assertThat(store.topics().get("log").find(1).orElseThrow().message().value())
        .isEqualTo(random(2));
    assertThat(Queues.rawBodies(store, "orders")).containsExactly(random(3));
  }

  @Test
  void anotherCommitGoesBetweenThePieces() {
    List<CompletableFuture<Receipt>> small = new ArrayList<>();
    duringStaging =
        () -> small.add(put(Bytes.utf8("small"), KEY).commitAsync(CommitDurability.SYNC));

    Receipt large = put(KEY, random(1)).commit();

    assertThat(small.getFirst().join().commitNumber()).isLessThan(large.commitNumber() - 1);
  }

  @Test
  void equalPiecesTravelOnce() {
    Bytes zeros = Bytes.wrap(new byte[4 * LARGE]);

    put(KEY, zeros).commit();

    assertThat(batchSizes.stream().mapToInt(size -> size).sum()).isLessThan(3 << 20);
    assertThat(store.collections().get("values", KEY)).contains(zeros);
  }

  @Test
  void piecesStayWithinTheLimitOfABody() {
    open(StoreOptions.DEFAULT.withMaxBodyBytes(100_000));

    put(KEY, random(1)).commit();

    assertThat(batchSizes).hasSizeBetween(5, 8).allMatch(size -> size <= Command.MAX_PART_BYTES);
    assertThat(store.collections().get("values", KEY)).contains(random(1));
  }

  @Test
  void concurrentLargeCommitsKeepTheirOwnValues() {
    IntStream.range(0, 4)
        .mapToObj(n ->
            CompletableFuture.runAsync(
                () -> put(Bytes.utf8("key" + n), random(n)).commit(), Thread::startVirtualThread))
        .toList()
        .forEach(CompletableFuture::join);

    for (int n = 0; n < 4; n++) {
      assertThat(store.collections().get("values", Bytes.utf8("key" + n))).contains(random(n));
    }
    assertThat(batchSizes).allMatch(size -> size < 2 << 20);
    assertThat(unfinishedBodies()).isZero();
  }

  @Test
  void aConflictDuringTheStagingRefusesTheCommitAndLeavesNothing() {
    StoreTransaction large = store.begin();
    assertThat(large.get("values", KEY)).isEmpty();
    large.put("values", KEY, random(1));
    duringStaging =
        () -> {
          var _ = put(KEY, KEY).commitAsync(CommitDurability.SYNC);
        };

    assertCode(Code.CONFLICT, large::commit);

    assertThat(store.collections().get("values", KEY)).contains(KEY);
    assertThat(unfinishedBodies()).isZero();
  }

  @Test
  void theNextLeaderDeletesThePiecesOfADeposedOne() {
    duringStaging = raft::refuseNext;
    assertCode(Code.TAKEN_OVER, put(KEY, random(1))::commit);
    assertThat(unfinishedBodies()).isEqualTo(2);
    duringStaging = () -> {};

    open(StoreOptions.DEFAULT);
    store.runHousekeeping();

    assertThat(unfinishedBodies()).isZero();
    assertThat(store.collections().get("values", KEY)).isEmpty();
    put(KEY, random(1)).commit();
    assertThat(store.collections().get("values", KEY)).contains(random(1));
  }

  @Test
  void aCommitThatFitsOnlyWithoutItsPiecesIsNotStaged() {
    followersDiskBytes = StoreOptions.DEFAULT.diskReserveBytes() + 5L * LARGE / 2;

    put(KEY, random(1)).commit();

    assertThat(batchSizes).singleElement().matches(size -> size > LARGE);
  }

  @Test
  void theCommitOfAnInterruptedCallerGoesOn() {
    Thread.currentThread().interrupt();
    try {
      put(KEY, random(1)).commit();
    } catch (StoreException e) {
      assertThat(e.code()).isEqualTo(Code.INTERRUPTED);
    }

    assertThat(Thread.interrupted()).isTrue();
    assertThat(store.collections().get("values", KEY)).contains(random(1));
  }

  @Test
  void aPreparedBranchCommitsIfTheDiskFillsDuringTheStaging() {
    store.dtx().prepare(branch(), put(KEY, random(1)));
    batchSizes.clear();
    duringStaging = () -> followersDiskBytes = StoreOptions.DEFAULT.diskReserveBytes();

    store.dtx().commit(branch());

    assertThat(batchSizes).anyMatch(size -> size > Command.MAX_PART_BYTES);
    assertThat(unfinishedBodies()).isZero();
    assertThat(store.collections().get("values", KEY)).contains(random(1));
  }

  @Test
  void nothingIsStagedWhileAMemberHasAnOlderFormat() {
    format = 3;

    put(KEY, random(1)).commit();

    assertThat(batchSizes).singleElement().matches(size -> size > LARGE);
    assertThat(store.collections().get("values", KEY)).contains(random(1));
  }

  private StoreTransaction put(Bytes key, Bytes value) {
    StoreTransaction transaction = store.begin();
    transaction.put("values", key, value);
    return transaction;
  }

  private int unfinishedBodies() {
    List<byte[]> keys = new ArrayList<>();
    local.scan(Keys.family(KeyFamily.UNFINISHED), (key, _) -> keys.add(key));
    return keys.size();
  }

  private static BranchId branch() {
    return new BranchId(1, Bytes.utf8("global"), Bytes.utf8("branch"));
  }

  private static Bytes random(int seed) {
    byte[] bytes = new byte[LARGE];
    new Random(seed).nextBytes(bytes);
    return Bytes.wrap(bytes);
  }
}
