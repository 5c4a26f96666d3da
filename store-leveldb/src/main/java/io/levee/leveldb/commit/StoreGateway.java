package io.levee.leveldb.commit;

import io.levee.engine.EngineException;
import io.levee.leveldb.change.Intent;
import io.levee.store.CommitDurability;
import io.levee.store.Receipt;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * The one way into an open store: hands transactions to the committer and waits for them, lets
 * reads through while the store is open and sound, and puts what the engine says into the store's
 * words. For any thread.
 */
public final class StoreGateway {

  /** The first replication format with delayed jobs, waiting retries and unfinished runs. */
  private static final int DELAY_FORMAT = 3;

  private final Committer committer;
  private final Supplier<OptionalInt> replicationFormat;
  private final AtomicBoolean closed = new AtomicBoolean();
  private volatile boolean uninterruptible;

  /** Creates the entry to a store. {@code replicationFormat} is empty unless it is replicated. */
  public StoreGateway(Committer committer, Supplier<OptionalInt> replicationFormat) {
    this.replicationFormat = replicationFormat;
    this.committer = committer;
  }

  // Writing.

  /** Whether every node that can become the leader understands the stored delays of queues. */
  public boolean storesDelays() {
    return replicationFormat.get().orElse(DELAY_FORMAT) >= DELAY_FORMAT;
  }

  /** Keeps delayed jobs and retries waiting until the store is closed, even if they are due. */
  public void pauseDelayedJobs() {
    committer.pauseDelayedJobs();
  }

  public Receipt execute(Intent intent) {
    return execute(List.of(intent), CommitDurability.SYNC);
  }

  public Receipt execute(List<Intent> intents, CommitDurability durability) {
    return commit(new Commit(intents, durability));
  }

  /** Waits for a transaction, or does the work itself when nobody else is committing. */
  public Receipt commit(Commit commit) {
    if (uninterruptible) {
      return commitThroughInterrupts(commit);
    }
    return await(commitHere(commit, true) ? commit.answer() : submit(commit));
  }

  public void makeUninterruptible() {
    uninterruptible = true;
  }

  private boolean commitHere(Commit commit, boolean interruptible) {
    requireMayWait();
    return !closed.get() && committer.commitHere(commit, interruptible);
  }

  /**
   * Waits for a transaction whatever interrupts the thread: for who would lose what he was given.
   * The thread is interrupted again afterwards.
   */
  public Receipt executeThroughInterrupts(List<Intent> intents, CommitDurability durability) {
    return commitThroughInterrupts(new Commit(intents, durability));
  }

  private Receipt commitThroughInterrupts(Commit commit) {
    boolean interrupted = Thread.interrupted();
    try {
      if (!commitHere(commit, false)) {
        interrupted |= handOverThroughInterrupts(commit);
      }
      commit.answer().awaitUninterruptibly();
      return await(commit.answer());
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Returns whether the thread was interrupted while it waited for room in the queue. */
  private boolean handOverThroughInterrupts(Commit commit) {
    boolean interrupted = false;
    while (true) {
      try {
        handOver(commit);
        return interrupted;
      } catch (StoreException e) {
        if (e.code() != Code.INTERRUPTED) {
          commit.answer().completeExceptionally(e);
          return interrupted;
        }
        interrupted |= Thread.interrupted();
      }
    }
  }

  private void handOver(Commit commit) {
    if (closed.get()) {
      throw closed();
    }
    committer.submit(commit);
  }

  /** Hands a transaction to the committer; a refusal comes through the future too. */
  public CompletableFuture<Receipt> submit(Commit commit) {
    try {
      handOver(commit);
    } catch (StoreException e) {
      commit.answer().completeExceptionally(e);
    }
    return commit.answer();
  }

  /** Whether the calling thread can wait for a commit. */
  public boolean mayWait() {
    return !committer.isCurrentThread();
  }

  /** Refuses to wait where waiting would never end; asked before anything is handed over. */
  public void requireMayWait() {
    if (committer.isCurrentThread()) {
      throw new IllegalStateException(
          "Cannot block on the commit thread: it would deadlock."
              + " Commit asynchronously or from another thread.");
    }
  }

  private static Receipt await(CompletableFuture<Receipt> answer) {
    try {
      return answer.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StoreException(
          Code.INTERRUPTED,
          "Interrupted while waiting for a commit. The commit continues and may succeed.",
          e);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof StoreException refusal) {
        throw refusal.thrownHere();
      }
      throw new IllegalStateException(e.getCause());
    }
  }

  // Reading.

  /** Reads, and says what the engine says in the store's words. */
  public <T> T reading(Supplier<T> read) {
    requireOpen();
    try {
      return read.get();
    } catch (EngineException e) {
      throw committer.failure().map(StoreException::thrownHere).orElseGet(() -> EngineErrors.of(e));
    }
  }

  public void requireOpen() {
    if (closed.get()) {
      throw closed();
    }
    committer
        .failure()
        .ifPresent(
            failure -> {
              throw failure.thrownHere();
            });
  }

  private static StoreException closed() {
    return new StoreException(Code.STORE_CLOSED, "The store is closed. Reopen it before use.");
  }

  /**
   * Lets no new call in. Commits that were handed over before are still answered.
   *
   * @return whether it was open
   */
  public boolean close() {
    return closed.compareAndSet(false, true);
  }

  public boolean isClosed() {
    return closed.get();
  }
}
