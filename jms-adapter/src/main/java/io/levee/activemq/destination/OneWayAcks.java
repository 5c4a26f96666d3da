package io.levee.activemq.destination;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.access.DamagedMessageException;
import io.levee.activemq.access.StoreGate;
import io.levee.activemq.limit.CommitPart;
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
   * store refuses one of them, the others are still committed.
   *
   * @throws IOException if the store is unavailable; no removal has ended then
   */
  void drop(List<CommitPart> removals) throws IOException {
    inFlight.add(commitDrop(begin(), removals));
  }

  /**
   * The removal of a message that nothing replaces. On a full disk it is retried with a later
   * acknowledgement.
   *
   * @param whenHeld called on the store's committing thread if a prepared branch holds the message
   */
  CommitPart removal(Position position, Consumer<Position> whenHeld) {
    return new CommitPart() {
      @Override
      public void write(StoreTransaction transaction) {
        transaction.acknowledge(position);
      }

      @Override
      public void ended(Throwable failure) {
        if (failure instanceof StoreException refusal && refusal.code() == Code.MESSAGE_HELD) {
          whenHeld.accept(position);
        }
        note(this::write, failure);
      }
    };
  }

  private CompletableFuture<Receipt> commitDrop(
      StoreTransaction transaction, List<CommitPart> removals) {
    CompletableFuture<Receipt> commit = submit(transaction, removals);
    return OomSafeFuture.compose(
        commit,
        (receipt, failure) -> {
          if (removals.size() > 1
              && failure instanceof StoreException refusal
              && refusal.category() != Category.FATAL) {
            return dropEach(removals);
          }
          noteIfLasting(failure);
          removals.forEach(each -> each.ended(failure));
          return commit;
        });
  }

  private static CompletableFuture<Receipt> submit(
      StoreTransaction transaction, List<CommitPart> removals) {
    try {
      removals.forEach(each -> each.write(transaction));
      return transaction.commitAsync(CommitDurability.BUFFERED);
    } catch (StoreException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private CompletableFuture<Receipt> dropEach(List<CommitPart> removals) {
    CompletableFuture<Receipt> all = CompletableFuture.completedFuture(null);
    for (CommitPart each : removals) {
      try {
        CompletableFuture<Receipt> next = commitDrop(gate.unguarded().begin(), List.of(each));
        all = OomSafeFuture.compose(all, (receipt, failure) -> next);
      } catch (StoreException e) { // the broker drops it again after its next start
        each.ended(e);
      }
    }
    return all;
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
      IOException failure = gate.translated(earlier.cause());
      if (!(failure instanceof DamagedMessageException)) { // that message stays, and is reported
        throw failure;
      }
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
    if (failure instanceof StoreException refusal && refusal.code() == Code.DISK_FULL) {
      postponed.add(step);
    }
    noteIfLasting(failure);
  }

  /** Other codes mean that there was nothing to remove, or no room. */
  private void noteIfLasting(Throwable failure) {
    if (failure instanceof StoreException refusal
        && (refusal.category() == Category.FATAL || refusal.code() == Code.CORRUPT)) {
      unreported.set(new Failure(gate.unguarded(), refusal));
    }
  }
}
