package io.levee.leveldb.commit;

import static io.levee.leveldb.MemoryStores.NO_UPKEEP;
import static io.levee.leveldb.MemoryStores.assertSound;
import static io.levee.testkit.contract.StoreContractCase.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.MemoryStores;
import io.levee.leveldb.StoreOptions;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.Receipt;
import io.levee.store.StoreTransaction;
import io.levee.store.topic.Topic;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicOptions;
import io.levee.testkit.MemoryDisk;
import io.levee.testkit.MemoryEngine;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Who waits for a commit, and is alone, does it; everybody else is answered all the same. */
class WaitingCallerTest {

  private static final Destination QUEUE = Destination.queue("orders");

  private final MemoryDisk disk = new MemoryDisk();
  private final LevelDbMessageStore store = MemoryStores.open(disk, NO_UPKEEP);

  @BeforeEach
  void declareQueue() {
    store.declare(QUEUE);
  }

  @AfterEach
  void checkTheWholeStore() {
    store.close();
    assertSound(disk);
  }

  @Test
  void whoIsAloneCommitsOnHisOwnThread() {
    assertThat(threadOf(store, CommitDurability.SYNC)).isSameAs(Thread.currentThread());
    assertThat(threadOf(store, CommitDurability.BUFFERED)).isSameAs(Thread.currentThread());
  }

  /** The committing thread is the one that waits for that time. */
  @Test
  void whatIsToBeFlushedAfterATimeIsLeftToTheCommittingThread() {
    StoreOptions flushing =
        StoreOptions.DEFAULT.withDiskReserveBytes(0).withFlushIntervalMillis(60_000);
    try (MessageStore other = LevelDbMessageStore.open(MemoryEngine.open(), flushing)) {
      other.declare(QUEUE);
      assertThat(threadOf(other, CommitDurability.SYNC)).isSameAs(Thread.currentThread());
      assertThat(threadOf(other, CommitDurability.BUFFERED).getName()).isEqualTo("levee-committer");
    }
  }

  private static Thread threadOf(MessageStore store, CommitDurability durability) {
    AtomicReference<Thread> thread = new AtomicReference<>();
    StoreTransaction transaction = store.begin();
    transaction.enqueue(QUEUE, Message.of(Bytes.EMPTY, Bytes.utf8("a")));
    transaction.beforeVisible(receipt -> thread.set(Thread.currentThread()));
    transaction.commit(durability);
    return thread.get();
  }

  @Test
  void whoComesMeanwhileIsAnsweredByTheCommittingThread() {
    List<CompletableFuture<Receipt>> meanwhile = new ArrayList<>();
    StoreTransaction first = enqueuing();
    first.beforeVisible(receipt -> {
      meanwhile.add(CompletableFuture.supplyAsync(() -> enqueuing().commit()));
      meanwhile.add(enqueuing().commitAsync(CommitDurability.BUFFERED));
    });

    first.commit();

    meanwhile.forEach(CompletableFuture::join);
    assertThat(store.find(QUEUE).orElseThrow().messageCount()).isEqualTo(3);
  }

  /** Although the committing thread may not have been woken yet for those before it. */
  @Test
  void whoWaitsComesAfterWhatHeHandedOverBefore() {
    for (int i = 0; i < 2000; i++) {
      CompletableFuture<Receipt> before = enqueuing().commitAsync(CommitDurability.BUFFERED);
      long waited = sequence(enqueuing().commit());

      assertThat(before).isDone();
      assertThat(sequence(before.join())).isLessThan(waited);
    }
  }

  private static long sequence(Receipt receipt) {
    return receipt.outcomes().get(0).position().orElseThrow().sequence();
  }

  @Test
  void anInterruptedCallerIsAnsweredAndStaysInterrupted() {
    Thread.currentThread().interrupt();

    Receipt receipt = enqueuing().commit();

    assertThat(Thread.interrupted()).isTrue();
    assertThat(receipt.appliedCount()).isEqualTo(1);
  }

  /** Another commit is on its way, so that the reader has to wait for its own. */
  @Test
  void whatANamedReaderWasGivenIsNotLostToAnInterrupt() {
    Topic events = store.topics().create("events", TopicOptions.KEEP_ALL);
    events.append(TopicMessage.of(Bytes.utf8("a")));
    CountDownLatch begun = new CountDownLatch(1);
    CountDownLatch waiting = new CountDownLatch(1);
    StoreTransaction first = enqueuing();
    first.beforeVisible(receipt -> {
      begun.countDown();
      join(waiting);
    });
    CompletableFuture<Receipt> busy =
        CompletableFuture.supplyAsync(first::commit, task -> new Thread(task).start());
    join(begun);
    Thread reader = Thread.currentThread();
    CompletableFuture<Void> release =
        CompletableFuture.runAsync(() -> {
          await().until(() -> reader.getState() == Thread.State.WAITING);
          waiting.countDown();
        });
    try {
      reader.interrupt();
      assertThat(events.reader("r").read(9).messages()).hasSize(1);
      assertThat(Thread.interrupted()).isTrue();
    } finally {
      waiting.countDown();
      CompletableFuture.allOf(busy, release).join();
    }
  }

  private StoreTransaction enqueuing() {
    StoreTransaction transaction = store.begin();
    transaction.enqueue(QUEUE, Message.of(Bytes.EMPTY, Bytes.utf8("a")));
    return transaction;
  }
}
