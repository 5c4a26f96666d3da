package io.levee.leveldb;

import static io.levee.leveldb.MemoryStores.assertSound;
import static io.levee.testkit.contract.StoreContractCase.ORDERS;
import static io.levee.testkit.contract.StoreContractCase.refusal;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.levee.store.Bytes;
import io.levee.store.DeadLetter;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageIdentity;
import io.levee.store.MessageStore;
import io.levee.store.QueueDelivery;
import io.levee.store.Receipt;
import io.levee.store.Receipt.Status;
import io.levee.store.StoreException.Code;
import io.levee.store.StoreTransaction;
import io.levee.store.WorkQueue;
import io.levee.store.WorkQueueOptions;
import io.levee.testkit.ManualClock;
import io.levee.testkit.MemoryDisk;
import io.levee.testkit.contract.Commits;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Messages that arrive with failed attempts, or as dead letters, from another store. */
class FailedElsewhereTest {

  private static final Destination DEAD = Destination.deadLetterChannel("dead");

  private final MemoryDisk disk = new MemoryDisk();
  private final ManualClock clock = new ManualClock(Instant.parse("2026-03-01T12:00:00Z"));

  @Test
  void earlierAttemptsCountTowardsTheLimit() {
    commit(tx -> tx.enqueueFailed(ORDERS, job(1, 10), 2, 0));
    session(store -> {
      WorkQueue queue =
          store.workQueue(ORDERS, WorkQueueOptions.DEFAULT.deadLetteringTo("dead", 3));
      QueueDelivery last = queue.receive(0).orElseThrow();
      assertThat(last.attempt()).isEqualTo(3);
      queue.retry(last, "again");
      assertThat(letters(store)).hasSize(1);
    });
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2})
  void aRetryKeepsItsDueTime(int redeliveries) {
    session(store -> {
      WorkQueue queue = store.workQueue(ORDERS);
      assertThat(queue.receive(0)).isEmpty();
      Commits.commit(
          store,
          tx -> {
            tx.enqueueFailed(ORDERS, job(1, 10), redeliveries, clock.millis() + 1_000);
            tx.enqueueFailed(ORDERS, job(2, 10), 7, clock.millis());
          });
      QueueDelivery overdue = queue.receive(0).orElseThrow();
      assertThat(overdue.attempt()).isEqualTo(8);
      assertThat(queue.acknowledge(overdue)).isTrue();
      assertThat(queue.receive(0)).isEmpty();
    });
    clock.advance(Duration.ofSeconds(1));
    session(store ->
        assertThat(store.workQueue(ORDERS).receive(0).orElseThrow().attempt())
            .isEqualTo(redeliveries + 1));
  }

  @Test
  void aStoredMessageKeepsItsOwnCount() {
    commit(tx -> tx.enqueueFailed(ORDERS, job(1, 10), 0, 0));
    session(store -> {
      Receipt receipt = Commits.commit(store, tx -> tx.enqueueFailed(ORDERS, job(1, 10), 5, 0));
      assertThat(receipt.outcomes())
          .extracting(Receipt.Outcome::status)
          .containsExactly(Status.DUPLICATE);
      WorkQueue queue = store.workQueue(ORDERS);
      assertThat(queue.receive(0).orElseThrow().attempt()).isOne();
      assertThat(queue.receive(0)).isEmpty();
    });
  }

  @ParameterizedTest
  @ValueSource(ints = {10, 3000})
  void aDeadLetterPassesNoConsumerAndCanBeRestored(int bytes) {
    session(store -> {
      WorkQueue queue = store.workQueue(ORDERS);
      Commits.commit(
          store, tx -> tx.enqueueDeadLetter(ORDERS, job(1, bytes), 4, "dead", "no stock"));
      assertThat(queue.receive(0)).isEmpty();
    });
    session(store -> {
      DeadLetter letter = store.deadLetters().listFrom("dead", ORDERS, 0, 10).items().get(0);
      assertThat(letter.reason()).isEqualTo("no stock");
      assertThat(letter.redeliveries()).isEqualTo(4);
      assertThat(letter.message().redeliveries()).isEqualTo(4);
      assertThat(store.deadLetters().origins("dead")).containsExactly(ORDERS);

      Commits.commit(store, tx -> tx.restore(letter.message().position(), Optional.empty()));
      QueueDelivery restored = store.workQueue(ORDERS).receive(0).orElseThrow();
      assertThat(restored.attempt()).isOne();
      assertThat(restored.message().identity()).contains(MessageIdentity.of("app", 1));
      assertThat(restored.readBody()).isEqualTo(Bytes.utf8("x".repeat(bytes)));
      assertThat(letters(store)).isEmpty();
    });
  }

  @Test
  void aChannelKeepsTheFirstLetterOfAnIdentity() {
    commit(tx -> {
      tx.enqueueDeadLetter(ORDERS, job(1, 10), 0, "dead", "first");
      tx.enqueueDeadLetter(ORDERS, job(1, 10), 1, "dead", "second");
    });
    commit(tx -> tx.enqueueDeadLetter(ORDERS, job(1, 3000), 2, "dead", "third"));
    session(store ->
        assertThat(letters(store)).extracting(DeadLetter::reason).containsExactly("first"));
  }

  @Test
  void badArgumentsAreRefused() {
    Message job = job(1, 10);
    session(store -> {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> store.begin().enqueueFailed(ORDERS, job, -1, 0));
      assertThatIllegalArgumentException()
          .isThrownBy(
              () -> store.begin().enqueueDeadLetter(ORDERS, job, 0, "dead", "x".repeat(1025)));
      assertThat(
              refusal(() ->
                  Commits.commit(store, tx -> tx.enqueueDeadLetter(ORDERS, job, 0, "none", ""))))
          .isEqualTo(Code.UNKNOWN_DESTINATION);
      assertThat(
              refusal(() ->
                  Commits.commit(store, tx -> tx.enqueueDeadLetter(DEAD, job, 0, "dead", ""))))
          .isEqualTo(Code.WRONG_KIND);
    });
  }

  private static Message job(int number, int bytes) {
    return Message.of(Bytes.EMPTY, Bytes.utf8("x".repeat(bytes)))
        .withIdentity(MessageIdentity.of("app", number));
  }

  private static List<DeadLetter> letters(MessageStore store) {
    return store.deadLetters().list("dead", 0, 10).items();
  }

  /** Every state that these tests leave must pass the check. */
  private void session(Consumer<MessageStore> work) {
    StoreOptions options = SmallStore.options(clock).withHousekeepingIntervalMillis(0);
    try (MessageStore store = MemoryStores.open(disk, options)) {
      store.declare(ORDERS);
      store.declare(DEAD);
      work.accept(store);
    }
    assertSound(disk);
  }

  private void commit(Consumer<StoreTransaction> work) {
    session(store -> Commits.commit(store, work));
  }
}
