package io.levee.leveldb.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.levee.leveldb.AdapterHooks;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.Receipt;
import io.levee.store.StoreException;
import io.levee.store.StoreTransaction;
import io.levee.testkit.MemoryEngine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Every caller of a large group gets its result. */
final class LargeGroupTest {

  private static final Destination QUEUE = Destination.queue("orders");
  private static final int BODY_BYTES = (int) CommitQueue.LARGE_GROUP_BYTES / 2;

  @AutoClose
  private final LevelDbMessageStore store =
      LevelDbMessageStore.open(MemoryEngine.open(), StoreOptions.DEFAULT.withDiskReserveBytes(0));

  private final List<Thread> threads = new ArrayList<>();

  @BeforeEach
  void declareQueue() {
    store.declare(QUEUE);
    AdapterHooks.makeWritesUninterruptible(store);
  }

  @Test
  void everyCallerGetsItsAnswerAlthoughTheFirstIsRefusedAndInterrupted() throws Exception {
    List<Future<Receipt>> answers = new ArrayList<>();
    asOneGroup(() -> {
      answers.add(startAndAwaitBlocked(enqueuing(Destination.queue("unknown"))));
      for (int i = 0; i < 3; i++) {
        answers.add(startAndAwaitBlocked(enqueuing(QUEUE)));
      }
      threads.get(0).interrupt();
    });

    assertThatThrownBy(() -> answers.get(0).get(1, TimeUnit.MINUTES))
        .hasCauseInstanceOf(StoreException.class);
    for (int i = 1; i < answers.size(); i++) {
      Receipt receipt = answers.get(i).get(1, TimeUnit.MINUTES);
      assertThat(receipt.outcomes().get(0).position().orElseThrow().sequence()).isEqualTo(i + 1);
    }
  }

  @Test
  void callbacksOfAsynchronousCommitsStayOnTheWriter() throws Exception {
    List<CompletableFuture<String>> callbacks = new ArrayList<>();
    asOneGroup(() -> {
      var _ = startAndAwaitBlocked(enqueuing(QUEUE));
      callbacks.add(
          enqueuing(QUEUE)
              .commitAsync(CommitDurability.SYNC)
              .thenApply(receipt -> Thread.currentThread().getName()));
    });

    await().pollInterval(Duration.ofMillis(5)).until(callbacks.get(0)::isDone);
    assertThat(callbacks.get(0).get()).isEqualTo("levee-committer");
  }

  /** Commits that arrive while another commit is being published form the next group. */
  private void asOneGroup(Runnable submit) {
    StoreTransaction first = enqueuing(QUEUE);
    first.beforeVisible(receipt -> submit.run());
    first.commit();
  }

  private Future<Receipt> startAndAwaitBlocked(StoreTransaction transaction) {
    FutureTask<Receipt> commit = new FutureTask<>(transaction::commit);
    Thread thread = new Thread(commit);
    threads.add(thread);
    thread.start();
    await()
        .pollInterval(Duration.ofMillis(5))
        .until(() -> thread.getState() == Thread.State.WAITING);
    return commit;
  }

  private StoreTransaction enqueuing(Destination queue) {
    StoreTransaction transaction = store.begin();
    transaction.enqueue(queue, Message.of(Bytes.EMPTY, Bytes.wrap(new byte[BODY_BYTES])));
    return transaction;
  }
}
