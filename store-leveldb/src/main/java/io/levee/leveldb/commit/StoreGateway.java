package io.levee.leveldb.commit;

import io.levee.engine.EngineException;
import io.levee.leveldb.change.Intent;
import io.levee.store.CommitDurability;
import io.levee.store.Receipt;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * The only entry to an open store. Submits transactions to the committer and waits for them, admits
 * reads while the store is open and has not failed, and translates engine exceptions into store
 * exceptions. Thread-safe.
 */
public final class StoreGateway {

  private final Committer committer;
  private final AtomicBoolean closed = new AtomicBoolean();
  private volatile boolean uninterruptible;

  public StoreGateway(Committer committer) {
    this.committer = committer;
  }

  // Writing.

  /** Keeps delayed jobs and retries waiting until the store is closed, even if they are due. */
  public void pauseDelayedJobs() {
    committer.pauseDelayedJobs();
  }

  /** Does the same for the delayed messages of log topics. */
  public void pauseDelayedAppends() {
    committer.pauseDelayedAppends();
  }

  public Receipt execute(Intent intent) {
    return execute(List.of(intent), CommitDurability.SYNC);
  }

  /** Commits a step of housekeeping. It needs no sync, because it is repeated if it is lost. */
  public void tidy(Intent step) {
    execute(List.of(step), CommitDurability.BUFFERED);
  }

  public Receipt execute(List<Intent> intents, CommitDurability durability) {
    return commit(new Commit(intents, durability));
  }

  /**
   * Commits and waits for the result. Runs on the calling thread if no other commit is in progress.
   */
  public Receipt commit(Commit commit) {
    boolean interruptible = !uninterruptible;
    Optional<StagedCommits> staged = committer.staged();
    return staged.isEmpty()
        ? run(commit, interruptible)
        : staged.get().commit(commit, each -> run(each, interruptible), own -> run(own, false));
  }

  private Receipt run(Commit commit, boolean interruptible) {
    if (!interruptible) {
      return commitThroughInterrupts(commit);
    }
    return await(commitHere(commit, true) ? commit.future() : submit(commit));
  }

  public void makeUninterruptible() {
    uninterruptible = true;
  }

  private boolean commitHere(Commit commit, boolean interruptible) {
    requireMayWait();
    return !closed.get() && committer.commitHere(commit, interruptible);
  }

  /**
   * Commits and waits, ignoring interrupts, for a caller that would otherwise lose the messages
   * dispatched to it. Restores the interrupt flag afterwards. Unlike {@link #commit}, this plans
   * the intents only once, as a poll needs.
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
      commit.future().awaitUninterruptibly();
      return await(commit.future());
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
          commit.future().completeExceptionally(e);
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

  /** Submits a transaction to the committer. A rejection is also reported through the future. */
  public CompletableFuture<Receipt> submit(Commit commit) {
    try {
      handOver(commit);
    } catch (StoreException e) {
      commit.future().completeExceptionally(e);
    }
    return commit.future();
  }

  /** Whether the calling thread can wait for a commit. */
  public boolean mayWait() {
    return !committer.isCurrentThread();
  }

  /** Throws if waiting on this thread would deadlock. Call before anything is submitted. */
  public void requireMayWait() {
    if (committer.isCurrentThread()) {
      throw new IllegalStateException(
          "Cannot block on the commit thread: it would deadlock."
              + " Commit asynchronously or from another thread.");
    }
  }

  private static Receipt await(CompletableFuture<Receipt> future) {
    try {
      return future.get();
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
      throw e.getCause() instanceof StagedCommits.StagingNeeded needed
          ? needed
          : new IllegalStateException(e.getCause());
    }
  }

  // Reading.

  /** Runs a read, and translates engine exceptions into store exceptions. */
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
        .ifPresent(failure -> {
          throw failure.thrownHere();
        });
  }

  private static StoreException closed() {
    return new StoreException(Code.STORE_CLOSED, "The store is closed. Reopen it before use.");
  }

  /**
   * Rejects new calls. Commits that were already submitted still complete.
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
