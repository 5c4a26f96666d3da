package io.levee.activemq.scheduler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.levee.activemq.access.StoreAccess;
import io.levee.activemq.schema.DueJob;
import io.levee.activemq.schema.JobKey;
import io.levee.activemq.schema.StoredJob;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.MessageStore;
import io.levee.store.StoreTransaction;
import io.levee.testkit.FullHeap;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.activemq.transaction.LocalTransaction;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
final class JobDispatcherTest {

  private final List<String> sent = new CopyOnWriteArrayList<>();
  private final List<String> commits = new CopyOnWriteArrayList<>();
  private final List<String> refusedCommits = new CopyOnWriteArrayList<>();
  private boolean destinationIsFull = true;

  @AutoClose private MessageStore store;

  @BeforeEach
  void open(@TempDir Path directory) {
    store = LevelDbMessageStore.open(directory, StoreOptions.DEFAULT.withDiskReserveBytes(0));
  }

  /** The first job waits for room, and then repeats once. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16})
  void eachJobFiresOnceIfAStoreCallRunsOutOfHeap(int failingCall) throws Exception {
    FailingAccess access = new FailingAccess(store, new FullHeap.Indescribable());
    access.callsLeft = failingCall;

    fireAll(access, this::send);

    assertThat(access.callsLeft).isNotPositive();
    assertThat(sent).containsExactly("a0", "b0", "a1");
  }

  @Test
  void aRetriedJobDoesNotOvertakeAWaitingOneAfterAFailure() throws Exception {
    FailingAccess access = new FailingAccess(store, new OutOfMemoryError("test"));
    AtomicBoolean refused = new AtomicBoolean();

    fireAll(
        access,
        due -> {
          if (due.job().id().equals("b") && !refused.getAndSet(true)) {
            access.callsLeft = 1;
            throw new IllegalStateException("refused");
          }
          send(due);
        });

    assertThat(sent).startsWith("a0").containsExactlyInAnyOrder("a0", "b0", "a1");
  }

  @Test
  void storedMessagesShareOneCommit() throws Exception {
    drain(backlog(new FailingAccess(store, null)), this::store);

    assertThat(commits).containsExactly("abcd");
    assertThat(store.collections().browse("jobs", JobKey.ALL_STORED).items()).isEmpty();
  }

  @Test
  void aCommitTakesAtMostAMebibyte() throws Exception {
    JobTable table = new JobTable(new FailingAccess(store, null), "jobs");
    Map<String, Integer> kibibytes = Map.of("a", 400, "b", 400, "c", 400, "d", 1000, "e", 100);
    for (String id : new TreeSet<>(kibibytes.keySet())) {
      Bytes payload = Bytes.wrap(new byte[kibibytes.get(id) << 10]);
      StoredJob job = new StoredJob(id, "", 0, 1, 0, 0, 0, payload);
      table.add(job, 1, Optional.empty(), CommitDurability.BUFFERED);
    }

    drain(table, this::store);

    assertThat(commits).containsExactly("ab", "c", "d", "e");
  }

  @Test
  void aJobThatFailsTheSharedCommitDelaysNoOther() throws Exception {
    refusedCommits.addAll(List.of("abcd", "b"));

    drain(backlog(new FailingAccess(store, null)), this::store);

    assertThat(commits).containsExactly("a", "c", "d", "b");
  }

  @Test
  void theJobsOfAFullDestinationShareACommitOnceItHasRoom() throws Exception {
    drain(
        backlog(new FailingAccess(store, null)),
        due -> {
          JobDelivery delivery = FiredJob.current().orElseThrow().delivery();
          if (due.job().id().equals("c")) {
            store(due);
          } else if (delivery.tryBegin("orders")) {
            if (commits.isEmpty()) {
              delivery.waitBriefly();
            } else {
              store(due);
            }
          }
        });

    assertThat(commits).containsExactly("c", "abd");
  }

  @Test
  void aJobWhoseMessageIsNotStoredIsRemovedBeforeTheNextFires() throws Exception {
    List<Integer> before = new CopyOnWriteArrayList<>();

    drain(backlog(new FailingAccess(store, null)), due -> before.add(countJobs()));

    assertThat(before).containsExactly(4, 3, 2, 1);
  }

  @Test
  void theEarlierJobsAreRemovedIfTheNextWaitsForItsDestination() throws Exception {
    List<Integer> before = new CopyOnWriteArrayList<>();

    drain(
        backlog(new FailingAccess(store, null)),
        due -> {
          if (!due.job().id().equals("b")) {
            store(due);
          } else if (commits.contains("cd")) {
            before.add(countJobs());
            sent.add("b");
          } else {
            JobDelivery delivery = FiredJob.current().orElseThrow().delivery();
            delivery.tryBegin("orders");
            delivery.waitBriefly();
          }
        });

    assertThat(before).containsExactly(1);
    assertThat(sent).containsExactly("a", "c", "d", "b");
  }

  @Test
  void aJobThatIsDeletedWhileItFiresLeavesNoNote() throws Exception {
    JobTable table = backlog(new FailingAccess(store, null));

    drain(
        table,
        due -> {
          if (due.job().id().equals("a")) {
            StoreTransaction delete = store.begin();
            table.delete(delete, due.key(), "a");
            delete.commit(CommitDurability.BUFFERED);
            store(due);
          }
        });

    assertThat(store.collections().browse("jobs", JobKey.ALL_STORED).items()).isEmpty();
  }

  /** The second job stores nothing, and the last is refused once. */
  @ParameterizedTest
  @MethodSource("callsOfABacklog")
  void eachJobOfABacklogFiresOnceIfAStoreCallRunsOutOfHeap(int failingCall) throws Exception {
    FailingAccess access = new FailingAccess(store, new FullHeap.Indescribable());
    access.callsLeft = failingCall;
    AtomicBoolean refused = new AtomicBoolean();

    drain(
        backlog(access),
        due -> {
          if (due.job().id().equals("b")) {
            join(due);
          } else if (due.job().id().equals("d") && !refused.getAndSet(true)) {
            throw new IllegalStateException("refused");
          } else {
            store(due);
          }
        });

    assertThat(access.callsLeft).isNotPositive();
    assertThat(sent).containsExactly("a", "b", "c", "d");
  }

  static IntStream callsOfABacklog() {
    return IntStream.rangeClosed(1, 12);
  }

  private static JobTable backlog(StoreAccess access) throws IOException {
    JobTable table = new JobTable(access, "jobs");
    for (String id : List.of("a", "b", "c", "d")) {
      schedule(table, id, 0);
    }
    return table;
  }

  private int countJobs() {
    return store.collections().browse("jobs", JobKey.dueBetween(0, 1, 10)).items().size();
  }

  /** Sends to two queues, as for a virtual topic, but does not suppress a second firing. */
  private void store(DueJob due) {
    FiredJob job = FiredJob.current().orElseThrow();
    Shared shared = join(due);
    for (int queue = 1; queue <= 2; queue++) {
      job.noteStoredIn(queue, shared.transaction);
      job.storedIn(queue);
    }
  }

  /** Sends a message that no destination stores. */
  private Shared join(DueJob due) {
    DeliveryBatch batch = FiredJob.current().orElseThrow().batch();
    Shared shared = batch.take().map(Shared.class::cast).orElseGet(Shared::new);
    shared.ids.add(due.job().id());
    batch.put(shared);
    return shared;
  }

  private final class Shared extends LocalTransaction {
    private final StoreTransaction transaction = store.begin();
    private final List<String> ids = new ArrayList<>();

    Shared() {
      super(null, null, null);
    }

    @Override
    public void commit(boolean onePhase) throws IOException {
      if (refusedCommits.remove(String.join("", ids))) {
        throw new IOException("refused");
      }
      transaction.commit(CommitDurability.BUFFERED);
      commits.add(String.join("", ids));
      sent.addAll(ids);
    }

    @Override
    public void rollback() {
      ids.clear();
    }
  }

  private static void fireAll(StoreAccess access, Consumer<DueJob> listener) throws Exception {
    JobTable table = new JobTable(access, "jobs");
    schedule(table, "a", 1);
    schedule(table, "b", 0);
    drain(table, listener);
  }

  private static void drain(JobTable table, Consumer<DueJob> listener) throws Exception {
    JobDispatcher dispatcher = new JobDispatcher("test", table, listener);
    dispatcher.start();
    try {
      await().pollInSameThread().until(() -> table.first(0).isEmpty());
    } finally {
      dispatcher.stop();
    }
  }

  private static void schedule(JobTable table, String id, int repeat) throws IOException {
    StoredJob job = new StoredJob(id, "", 0, 1, 10, repeat, 0, Bytes.EMPTY);
    table.add(job, 1, Optional.empty(), CommitDurability.BUFFERED);
  }

  private void send(DueJob due) {
    JobDelivery delivery = FiredJob.current().orElseThrow().delivery();
    if (!delivery.tryBegin("orders")) {
      return;
    }
    if (destinationIsFull) {
      destinationIsFull = false;
      delivery.waitBriefly();
    } else {
      sent.add(due.job().id() + due.job().fired());
    }
  }

  /** Runs out of heap once, after one of the dispatcher's calls has taken effect. */
  private static final class FailingAccess implements StoreAccess {
    private final Thread test = Thread.currentThread();
    private final MessageStore store;
    private final OutOfMemoryError failure;
    private int callsLeft;

    FailingAccess(MessageStore store, OutOfMemoryError failure) {
      this.store = store;
      this.failure = failure;
    }

    @Override
    public <T> T call(Function<MessageStore, T> operation) {
      T result = operation.apply(store);
      if (Thread.currentThread() != test && --callsLeft == 0) {
        throw failure;
      }
      return result;
    }
  }
}
