package io.levee.activemq.destination;

import io.levee.leveldb.heap.OomSafeFuture;
import io.levee.store.CommitDurability;
import io.levee.store.Destination;
import io.levee.store.MessageIdentity;
import io.levee.store.Position;
import io.levee.store.Receipt;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Category;
import io.levee.store.StoreTransaction;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.apache.activemq.store.ListenableFuture;

/**
 * A send that has returned to the broker before its commit has finished. It is done when the broker
 * may reply to the producer.
 *
 * <p>With concurrent store and dispatch it first waits in {@link DelayedWrites}, and is the entry
 * locator of the message's id until the message has a position. If the message is consumed in time,
 * only its identity is written, so that a restarted broker still recognizes a resend. A store with
 * an archive always gets the message.
 */
public final class PendingSend implements ListenableFuture<Object> {

  /** Has no stack trace, because most sends end in this way. */
  private static final class NotStored extends CancellationException {
    private static final long serialVersionUID = 1L;

    NotStored() {
      super("The message was consumed before it was stored, or is a duplicate.");
    }

    @Override
    public Throwable fillInStackTrace() {
      return this;
    }
  }

  private final DestinationStore store;
  private final MessageIdentity identity;
  private final CommitDurability durability;
  private final long createdNanos = System.nanoTime();
  private final CompletableFuture<Position> position = new OomSafeFuture<>();
  private final OomSafeFuture<Object> done = new OomSafeFuture<>();
  private final CountDownLatch doneLatch = new CountDownLatch(1); // times out without an exception
  private volatile StoreTransaction unstarted; // changed under the monitor
  private CompletableFuture<Receipt> commit;
  private volatile boolean consumed;
  private volatile long startedNanos;

  /** A send whose {@code transaction} is not committed yet. */
  PendingSend(
      DestinationStore store,
      MessageIdentity identity,
      StoreTransaction transaction,
      CommitDurability durability) {
    this.store = store;
    this.identity = identity;
    this.unstarted = transaction;
    this.durability = durability;
  }

  /** The broker may send one message object, with one id, to several destinations. */
  boolean isFor(Destination destination) {
    return store.storeDestination().equals(destination);
  }

  long ageNanos() {
    return System.nanoTime() - createdNanos;
  }

  /** The time since its commit was submitted. */
  long commitNanos() {
    return System.nanoTime() - startedNanos;
  }

  /** Whether it is neither started nor withdrawn. */
  boolean isDelayed() {
    return unstarted != null;
  }

  /** Whether {@link #withdraw} was called, in time or not. */
  boolean isConsumed() {
    return consumed;
  }

  /** The position of a message that was dispatched first; cancelled if it never gets one. */
  public CompletableFuture<Position> position() {
    return position;
  }

  /** Completes when the send is done, or fails with the store's own exception. */
  public CompletableFuture<?> completion() {
    return done;
  }

  /** Submits the commit, unless that has happened or the send is withdrawn. */
  synchronized void start() {
    StoreTransaction transaction = unstarted;
    if (transaction != null) {
      startedNanos = System.nanoTime();
      try {
        commit = transaction.commitAsync(durability);
        unstarted = null;
        whenDone(commit, this::committed);
      } catch (RuntimeException | Error e) { // not rethrown: this may be another producer's thread
        unstarted = null;
        fail(e);
      }
    }
  }

  /** Must not throw on a full heap: nothing else ends the send. */
  private void committed(Throwable failure) {
    if (failure == null) {
      finish(null);
    } else if (!commit.isCancelled()) { // a withdrawn send ends with its note
      fail(failure);
    }
  }

  private void fail(Throwable failure) {
    position.completeExceptionally(failure);
    finish(failure);
  }

  /**
   * Writes the identity of a consumed message instead of the message.
   *
   * @param note an empty transaction
   * @return false if the store has begun to write the message
   */
  synchronized boolean withdraw(StoreTransaction note, CommitDurability noteDurability) {
    consumed = true;
    if (unstarted == null && (commit == null || !commit.cancel(false))) {
      return false;
    }
    unstarted = null;
    try {
      cancelPosition();
      note.remember(identity);
      // A consumed message is safe even if the store refuses its identity.
      whenDone(
          note.commitAsync(noteDurability), failure -> finish(isFatal(failure) ? failure : null));
    } catch (RuntimeException | Error e) {
      fail(e); // the acknowledgement fails too, so the producer must keep the message
      throw e;
    }
    return true;
  }

  private static boolean isFatal(Throwable failure) {
    return failure instanceof StoreException e && e.category() == Category.FATAL;
  }

  void cancelPosition() {
    position.completeExceptionally(new NotStored());
  }

  private void finish(Throwable failure) {
    done.end(null, failure);
    doneLatch.countDown();
  }

  /** Passes the failure, or null, to {@code action}, which may run on the committing thread. */
  void whenDone(Consumer<Throwable> action) {
    whenDone(done, action);
  }

  /** {@code whenComplete} would wrap each cancellation in an exception with a stack trace. */
  private static void whenDone(CompletableFuture<?> future, Consumer<Throwable> action) {
    var _ =
        future.handle((result, failure) -> {
          action.accept(failure);
          return null;
        });
  }

  /** Ends the delay of this send and of the queue's earlier ones. */
  void endDelay() {
    store.delayedWrites().startThrough(this);
  }

  /** Waits until the send is done. Its failure is reported to its producer, not here. */
  void awaitDone() {
    done.handle((result, failure) -> failure).join();
  }

  /** Waits for the write, and returns empty if the message is not stored. */
  Optional<Position> awaitPosition() {
    endDelay();
    return Optional.ofNullable(position.handle((stored, notStored) -> stored).join());
  }

  @Override
  public void addListener(Runnable listener) {
    whenDone(failure -> listener.run());
  }

  /** The producer's thread waits here: first for a consumer, then for the store. */
  @Override
  public Object get() throws InterruptedException, ExecutionException {
    boolean doneInTime = false;
    try {
      long leftNanos = store.delayedWrites().delay().nanos() - ageNanos();
      doneInTime = doneLatch.await(leftNanos, TimeUnit.NANOSECONDS);
    } finally {
      if (!doneInTime) {
        endDelay();
      }
    }
    try {
      return done.get();
    } catch (ExecutionException e) {
      throw translated(e);
    }
  }

  @Override
  public Object get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    endDelay();
    try {
      return done.get(timeout, unit);
    } catch (ExecutionException e) {
      throw translated(e);
    }
  }

  private ExecutionException translated(ExecutionException e) {
    return e.getCause() instanceof StoreException refusal
        ? new ExecutionException(store.gate().translated(refusal))
        : e;
  }

  /** Only an acknowledgement can withdraw a send. */
  @Override
  public boolean cancel(boolean mayInterrupt) {
    return false;
  }

  @Override
  public boolean isCancelled() {
    return false;
  }

  @Override
  public boolean isDone() {
    return done.isDone();
  }
}
