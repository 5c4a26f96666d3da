package io.levee.activemq.queue;

import io.levee.store.CommitDurability;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageIdentity;
import io.levee.store.Position;
import io.levee.store.Receipt;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Category;
import io.levee.store.StoreTransaction;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * A message that consumers may have before it is stored. It hangs on the message's id as its
 * locator until the message has a place.
 *
 * <p>One that is acknowledged before the store has begun to write it is not written at all. Only
 * its identity is, without a flush: the producer is not answered before a broker that dies would
 * know the message again, should the producer send it once more.
 */
final class EarlyAddition {

  /** Costs no stack trace, of which nobody would ever see one. */
  private static final class Consumed extends CancellationException {
    private static final long serialVersionUID = 1L;

    Consumed() {
      super("the message was consumed before it was stored");
    }

    @Override
    public Throwable fillInStackTrace() {
      return this;
    }
  }

  private final Destination queue;
  private final MessageIdentity identity;
  private final CommitDurability durability;
  private final CompletableFuture<Position> place = new CompletableFuture<>();
  private final CompletableFuture<Object> answer = new CompletableFuture<>();
  private final CountDownLatch answered = new CountDownLatch(1);
  private final long begunNanos = System.nanoTime();
  private StoreTransaction transaction; // null once it is committed or not needed any more
  private CompletableFuture<Receipt> commit;
  private volatile boolean consumed;

  /**
   * An addition that has not begun.
   *
   * @param transaction what stores the message
   * @param durability what the message has to survive before its producer is answered
   */
  EarlyAddition(
      Destination queue,
      Message message,
      StoreTransaction transaction,
      CommitDurability durability) {
    this.queue = queue;
    this.identity = message.identity().orElseThrow();
    this.transaction = transaction;
    this.durability = durability;
    CompletableFuture<?> unused = answer.whenComplete((done, failure) -> answered.countDown());
  }

  /**
   * Whether it is one of {@code destination}: the broker may send one message with one id to
   * several.
   */
  boolean isOf(Destination destination) {
    return queue.equals(destination);
  }

  /** Done when the message has its place; cancelled when it never gets one. */
  CompletableFuture<Position> place() {
    return place;
  }

  /** Done when the producer may be told that the message is safe. */
  CompletableFuture<Object> answer() {
    return answer;
  }

  /** Waits for the answer for so long; the future itself would throw each time in vain. */
  boolean isAnsweredWithin(long nanos) throws InterruptedException {
    return answered.await(nanos, TimeUnit.NANOSECONDS);
  }

  /** Waits for the end of it, whatever that is; a store that fails tells its next caller. */
  void awaitAnswer() {
    CompletableFuture<Void> end = answer.handle((done, failure) -> null);
    end.join();
  }

  long ageNanos() {
    return System.nanoTime() - begunNanos;
  }

  /** Whether it has neither begun nor was it consumed. */
  synchronized boolean isUndecided() {
    return transaction != null;
  }

  /** Lets the store write it, unless it has begun, or was consumed. */
  synchronized void begin() {
    if (transaction != null) {
      commit = transaction.commitAsync(durability);
      transaction = null;
      CompletableFuture<?> unused = commit.whenComplete((receipt, failure) -> ended(failure));
    }
  }

  private void ended(Throwable failure) {
    if (failure == null) {
      answer.complete(null);
    } else if (!(failure instanceof CancellationException)) {
      place.completeExceptionally(failure);
      answer.completeExceptionally(failure);
    }
  }

  /**
   * Keeps it from being stored, since it was consumed.
   *
   * @param note an empty transaction, which remembers its identity
   * @param synced whether the note has to survive a power cut
   * @return {@code false} when it is too late for that
   */
  synchronized boolean takeBack(StoreTransaction note, boolean synced) {
    consumed = true;
    if (transaction == null && (commit == null || !commit.cancel(false))) {
      return false;
    }
    transaction = null;
    place.completeExceptionally(new Consumed());
    note.remember(identity);
    CompletableFuture<?> unused =
        note.commitAsync(synced ? CommitDurability.SYNC : CommitDurability.BUFFERED)
            .whenComplete((receipt, failure) -> remembered(failure));
    return true;
  }

  /** Whether somebody wanted to take it back, in time or not. */
  boolean isConsumed() {
    return consumed;
  }

  /** A message that was consumed is safe, also when its identity cannot be remembered. */
  private void remembered(Throwable failure) {
    if (failure instanceof StoreException refusal && refusal.category() == Category.FATAL) {
      answer.completeExceptionally(failure);
    } else {
      answer.complete(null);
    }
  }
}
