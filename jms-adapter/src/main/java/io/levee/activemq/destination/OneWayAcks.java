package io.levee.activemq.destination;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.access.StoreGate;
import io.levee.leveldb.heap.OomSafeFuture;
import io.levee.store.CommitDurability;
import io.levee.store.MessageStore;
import io.levee.store.Position;
import io.levee.store.Receipt;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Category;
import io.levee.store.StoreException.Code;
import io.levee.store.StoreTransaction;
import java.io.IOException;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes one destination's acknowledgements whose clients do not wait for a reply. They are
 * submitted in order, and only reads wait for them.
 *
 * <p>The broker already considers such a message removed. So an acknowledgement that fails on a
 * full disk is retried with the next one, which throws if the disk is still full. Consumers then
 * learn that nothing can be acknowledged, and messages acknowledged earlier are not redelivered.
 */
final class OneWayAcks {

  /** Obsolete once {@code store} has been replaced by a reopened one. */
  private record Failure(MessageStore store, StoreException cause) {}

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);

  private final StoreGate gate;
  private final CommitsInFlight inFlight;
  private final Queue<Consumer<StoreTransaction>> postponed = new ConcurrentLinkedQueue<>();
  private final AtomicReference<Failure> unreported = new AtomicReference<>();

  OneWayAcks(StoreGate gate, CommitsInFlight inFlight) {
    this.gate = gate;
    this.inFlight = inFlight;
  }

  /**
   * Submits the removal in {@code step}, ahead of all later commits. Waits for the write only if it
   * also retries postponed acknowledgements.
   *
   * @throws IOException if this acknowledgement or an earlier one cannot be written
   */
  void take(Consumer<StoreTransaction> step) throws IOException {
    StoreTransaction transaction = begin();
    step.accept(transaction);
    if (postponed.isEmpty()) {
      inFlight.add(commit(transaction, step));
    } else {
      takeWithPostponed(transaction);
    }
  }

  /**
   * Submits the removal of messages that the broker has dropped, ahead of all later commits. If the
   * store rejects one message, the others are still removed. On a full disk the removals are
   * retried with a later acknowledgement.
   *
   * @param whenHeld called on the store's committing thread for each message that a prepared branch
   *     holds
   * @throws IOException if the store is unavailable
   */
  void drop(List<Position> positions, Consumer<Position> whenHeld) throws IOException {
    inFlight.add(commitDrop(positions, whenHeld));
  }

  private CompletableFuture<Receipt> commitDrop(
      List<Position> positions, Consumer<Position> whenHeld) throws IOException {
    StoreTransaction transaction = begin();
    Consumer<StoreTransaction> together = tx -> positions.forEach(tx::acknowledge);
    together.accept(transaction);
    CompletableFuture<Receipt> commit = transaction.commitAsync(CommitDurability.BUFFERED);
    return OomSafeFuture.compose(
        commit,
        (receipt, failure) -> {
          if (positions.size() > 1 && isRefused(failure)) {
            return dropEach(positions, whenHeld);
          }
          if (isRefused(failure, Code.MESSAGE_HELD)) {
            whenHeld.accept(positions.get(0));
          }
          note(together, failure);
          return commit;
        });
  }

  private static boolean isRefused(Throwable failure) {
    return failure instanceof StoreException refusal
        && refusal.category() != Category.FATAL
        && refusal.code() != Code.DISK_FULL;
  }

  private static boolean isRefused(Throwable failure, Code code) {
    return failure instanceof StoreException refusal && refusal.code() == code;
  }

  private CompletableFuture<Receipt> dropEach(
      List<Position> positions, Consumer<Position> whenHeld) {
    CompletableFuture<Receipt> all = CompletableFuture.completedFuture(null);
    try {
      for (Position position : positions) {
        CompletableFuture<Receipt> next = commitDrop(List.of(position), whenHeld);
        all = OomSafeFuture.compose(all, (receipt, failure) -> next);
      }
      return all;
    } catch (IOException e) { // the broker drops the rest again after its next start
      return OomSafeFuture.compose(all, (receipt, failure) -> CompletableFuture.failedFuture(e));
    }
  }

  /** Resubmits the acknowledgements that failed on a full disk, without waiting for the commit. */
  void retryPostponed() throws IOException {
    if (!postponed.isEmpty()) {
      StoreTransaction transaction = begin();
      List<Consumer<StoreTransaction>> again = List.copyOf(postponed);
      again.forEach(each -> each.accept(transaction));
      inFlight.add(
          OomSafeFuture.afterwards(
              transaction.commitAsync(CommitDurability.BUFFERED),
              failure -> {
                if (failure == null) {
                  postponed.removeAll(again);
                }
              }));
    }
  }

  /**
   * Like {@link #retryPostponed}, for a send. Does not throw, because the send itself reports an
   * unavailable store.
   */
  void retryPostponedIfPossible() {
    try {
      retryPostponed();
    } catch (IOException e) {
      LOG.debug("Cannot write the acknowledgements that a full disk postponed", e);
    }
  }

  /** Removes a message once its pending send has stored it. Does nothing if it is never stored. */
  void takeWhenStored(CompletableFuture<Position> stored) throws IOException {
    retryPostponed();
    StoreTransaction transaction = begin();
    inFlight.add(
        OomSafeFuture.compose(
            stored,
            (position, notStored) -> {
              if (notStored != null) {
                return CompletableFuture.completedFuture(null);
              }
              Consumer<StoreTransaction> step = tx -> tx.acknowledge(position);
              step.accept(transaction);
              return commit(transaction, step);
            }));
  }

  private StoreTransaction begin() throws IOException {
    Failure earlier = unreported.getAndSet(null);
    if (earlier != null && earlier.store().equals(gate.unguarded())) {
      throw gate.translated(earlier.cause());
    }
    return gate.call(MessageStore::begin);
  }

  private CompletableFuture<Receipt> commit(
      StoreTransaction transaction, Consumer<StoreTransaction> step) {
    return OomSafeFuture.afterwards(
        transaction.commitAsync(CommitDurability.BUFFERED), failure -> note(step, failure));
  }

  private void takeWithPostponed(StoreTransaction transaction) throws IOException {
    List<Consumer<StoreTransaction>> again = List.copyOf(postponed);
    again.forEach(each -> each.accept(transaction));
    gate.run(store -> transaction.commit(CommitDurability.BUFFERED));
    postponed.removeAll(again);
  }

  /**
   * Records the failure of a commit, if any. Runs on the store's committing thread, so it must not
   * block.
   */
  private void note(Consumer<StoreTransaction> step, Throwable failure) {
    if (failure instanceof StoreException refusal) {
      if (refusal.code() == Code.DISK_FULL) {
        postponed.add(step);
      } else if (refusal.category() == Category.FATAL || refusal.code() == Code.CORRUPT) {
        // Other codes mean that there was nothing to remove.
        unreported.set(new Failure(gate.unguarded(), refusal));
      }
    }
  }
}
