package io.levee.activemq.destination;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.access.StoreGate;
import io.levee.store.CommitDurability;
import io.levee.store.MessageStore;
import io.levee.store.Position;
import io.levee.store.Receipt;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Category;
import io.levee.store.StoreException.Code;
import io.levee.store.StoreTransaction;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Acknowledgements whose client does not wait for an answer, of one destination. They are handed to
 * the store in order, and nobody waits for them but those who read.
 *
 * <p>The broker believes that such a message is gone. So one that could not be written because the
 * disk is full is written with the next one, which fails if that is still so: consumers learn that
 * nothing can be acknowledged, and what was acknowledged before does not come back.
 */
final class OneWayAcks {

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);

  private final StoreGate gate;
  private final CommitsInFlight inFlight;
  private final Queue<Consumer<StoreTransaction>> postponed = new ConcurrentLinkedQueue<>();
  private final AtomicReference<StoreException> unreported = new AtomicReference<>();

  OneWayAcks(StoreGate gate, CommitsInFlight inFlight) {
    this.gate = gate;
    this.inFlight = inFlight;
  }

  /**
   * Writes what {@code step} takes out of the store, soon, and before all that is committed later.
   *
   * @throws IOException when neither this one nor one before it can be written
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
   * Writes the removal of messages that the broker has dropped, soon, and before all that is
   * committed later. Those that cannot be taken keep no other from it; nor does a full disk, which
   * has them written with a later one.
   *
   * @param whenHeld is told on the store's committing thread of each that a prepared branch holds
   * @throws IOException when the store does not work
   */
  void drop(List<Position> positions, Consumer<Position> whenHeld) throws IOException {
    inFlight.add(commitDrop(positions, whenHeld));
  }

  private CompletableFuture<Receipt> commitDrop(
      List<Position> positions, Consumer<Position> whenHeld) throws IOException {
    StoreTransaction transaction = begin();
    Consumer<StoreTransaction> together = tx -> positions.forEach(tx::acknowledge);
    together.accept(transaction);
    return transaction
        .commitAsync(CommitDurability.BUFFERED)
        .exceptionallyCompose(
            failure -> {
              if (positions.size() > 1 && isRefused(failure)) {
                return dropEach(positions, whenHeld);
              }
              if (isRefused(failure, Code.MESSAGE_HELD)) {
                whenHeld.accept(positions.get(0));
              }
              note(together, failure);
              return CompletableFuture.failedFuture(failure);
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
    List<CompletableFuture<?>> commits = new ArrayList<>();
    try {
      for (Position position : positions) {
        commits.add(commitDrop(List.of(position), whenHeld));
      }
    } catch (IOException e) { // the broker drops the rest again after its next start
      commits.add(CompletableFuture.failedFuture(e));
    }
    return CompletableFuture.allOf(commits.toArray(CompletableFuture[]::new))
        .thenApply(done -> null);
  }

  /** Tries again what a full disk did not take, without waiting for it. */
  void retryPostponed() throws IOException {
    if (!postponed.isEmpty()) {
      StoreTransaction transaction = begin();
      List<Consumer<StoreTransaction>> again = List.copyOf(postponed);
      again.forEach(each -> each.accept(transaction));
      inFlight.add(
          transaction
              .commitAsync(CommitDurability.BUFFERED)
              .thenRun(() -> postponed.removeAll(again)));
    }
  }

  /** The same for whoever stores something; a store that does not work tells him by itself. */
  void retryPostponedIfPossible() {
    try {
      retryPostponed();
    } catch (IOException e) {
      LOG.debug("Cannot write the acknowledgements that a full disk postponed", e);
    }
  }

  /** Takes a message out of the store as soon as it is there; never when it does not come. */
  void takeWhenStored(CompletableFuture<Position> stored) throws IOException {
    retryPostponed();
    StoreTransaction transaction = begin();
    inFlight.add(
        stored.thenCompose(
            position -> {
              Consumer<StoreTransaction> step = tx -> tx.acknowledge(position);
              step.accept(transaction);
              return commit(transaction, step);
            }));
  }

  private StoreTransaction begin() throws IOException {
    StoreException earlier = unreported.getAndSet(null);
    if (earlier != null) {
      gate.tell(
          store -> {
            throw earlier;
          });
    }
    return gate.ask(MessageStore::begin);
  }

  private CompletableFuture<?> commit(
      StoreTransaction transaction, Consumer<StoreTransaction> step) {
    return transaction
        .commitAsync(CommitDurability.BUFFERED)
        .whenComplete((receipt, failure) -> note(step, failure));
  }

  private void takeWithPostponed(StoreTransaction transaction) throws IOException {
    List<Consumer<StoreTransaction>> again = List.copyOf(postponed);
    again.forEach(each -> each.accept(transaction));
    gate.tell(store -> transaction.commit(CommitDurability.BUFFERED));
    postponed.removeAll(again);
  }

  /** Runs on the store's committing thread, which must not wait for anything. */
  private void note(Consumer<StoreTransaction> step, Throwable failure) {
    if (failure instanceof StoreException refusal) {
      if (refusal.code() == Code.DISK_FULL) {
        postponed.add(step);
      } else if (refusal.category() == Category.FATAL || refusal.code() == Code.CORRUPT) {
        unreported.set(refusal); // the others say that there was nothing to take
      }
    }
  }
}
