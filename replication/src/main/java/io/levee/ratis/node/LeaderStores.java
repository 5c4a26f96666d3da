package io.levee.ratis.node;

import io.levee.engine.EngineException;
import io.levee.engine.GuardedEngine;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.cluster.Leadership;
import io.levee.ratis.log.Command;
import io.levee.store.StoreException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens the store for the application whenever this node leads, and fences it afterwards. */
final class LeaderStores {

  private static final Logger log = LoggerFactory.getLogger(RatisReplica.class);
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long BETWEEN_CALLS_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final NodeContext node;
  private final Semaphore changes = new Semaphore(0);
  private final AtomicBoolean taken = new AtomicBoolean();
  private volatile boolean waiting;
  private volatile long lastWantedNanos = System.nanoTime() - BETWEEN_CALLS_NANOS;
  private volatile TermLease lease;
  private volatile Leadership open;

  LeaderStores(NodeContext node) {
    this.node = node;
  }

  /** {@code member} is empty while Ratis is not running, and throws if it never will again. */
  Optional<Leadership> await(Duration timeout, Runnable elected, Supplier<Optional<Member>> member)
      throws InterruptedException {
    if (!taken.compareAndSet(false, true)) {
      throw new IllegalStateException(
          "Node %s has a Leadership that is not closed, or another thread is waiting for one."
              .formatted(node.self().id()));
    }
    waiting = true;
    Optional<Leadership> result = Optional.empty();
    try {
      long start = System.nanoTime();
      long limit = TimeUnit.NANOSECONDS.convert(timeout);
      while (true) {
        result = member.get().flatMap(running -> tryOpen(running, elected));
        long left = limit - (System.nanoTime() - start);
        if (result.isPresent() || left <= 0) {
          return result;
        }
        if (changes.tryAcquire(Math.min(left, POLL_NANOS), TimeUnit.NANOSECONDS)) {
          changes.drainPermits();
        }
      }
    } finally {
      lastWantedNanos = System.nanoTime();
      waiting = false;
      if (result.isEmpty()) {
        taken.set(false);
      }
    }
  }

  private Optional<Leadership> tryOpen(Member member, Runnable elected) {
    OptionalLong term = member.raft().readyTerm();
    if (term.isEmpty() || !member.mayServe()) {
      return Optional.empty();
    }
    log.info(
        "Node {} is the leader in term {}. Opening the store.", node.self().id(), term.getAsLong());
    elected.run();
    TermLease next = new TermLease(member.raft()::submit, node.self().id(), term.getAsLong());
    lease = next;
    try {
      next.commit(new Command.Barrier(next.term()));
      GuardedEngine engine =
          new GuardedEngine(
              new ReplicatedEngine(
                  member.store().engine(),
                  next,
                  member.followerSpace()::usableBytes,
                  () -> member.followerSpace().format(member.raft())));
      Leadership opened =
          new OpenStore(LevelDbMessageStore.open(engine, node.storeOptions()), next);
      open = opened;
      return Optional.of(opened);
    } catch (EngineException | StoreException e) {
      next.end("its store did not open");
      if (isDeposed(e)) {
        return Optional.empty();
      }
      throw e instanceof EngineException engine ? NodeErrors.of(engine) : e;
    }
  }

  private static boolean isDeposed(RuntimeException e) {
    return (e instanceof EngineException engine && engine.code() == EngineException.Code.TAKEN_OVER)
        || (e instanceof StoreException store && store.code() == StoreException.Code.TAKEN_OVER);
  }

  /** Lets a waiting caller look again. */
  void wake() {
    changes.release();
  }

  /** Ends a lease from before {@code term}. Does not block. */
  void fenceBefore(long term) {
    TermLease current = lease;
    if (current != null && current.term() < term && current.isValid()) {
      current.end("it no longer leads the cluster");
    }
  }

  boolean leadsIn(long term) {
    TermLease current = lease;
    return current != null && current.term() == term;
  }

  /** Ends the lease. Does not block. */
  void fence(String reason) {
    TermLease current = lease;
    if (current != null) {
      current.end(reason);
    }
  }

  /** Whether the application uses the store or waits for it. */
  boolean isWanted() {
    TermLease current = lease;
    return waiting
        || (current != null && current.isValid())
        || System.nanoTime() - lastWantedNanos < BETWEEN_CALLS_NANOS;
  }

  /** Closes the store if it is open. */
  void closeStore() {
    Leadership current = open;
    if (current != null) {
      current.close();
    }
  }

  private final class OpenStore implements Leadership {
    private final LevelDbMessageStore store;
    private final TermLease held;
    private final AtomicBoolean closed = new AtomicBoolean();

    OpenStore(LevelDbMessageStore store, TermLease held) {
      this.store = store;
      this.held = held;
    }

    @Override
    public LevelDbMessageStore store() {
      return store;
    }

    @Override
    public long term() {
      return held.term();
    }

    @Override
    public boolean isValid() {
      return held.isValid();
    }

    @Override
    public void confirm() {
      try {
        held.commit(new Command.Probe(held.term()));
      } catch (EngineException e) {
        throw NodeErrors.of(e);
      }
    }

    @Override
    public CompletionStage<String> ended() {
      return held.ended().thenApplyAsync(reason -> reason, node.threads("leadership-end"));
    }

    @Override
    public void close() {
      try {
        store.close();
      } finally {
        if (closed.compareAndSet(false, true)) {
          held.end("its store was closed");
          open = null;
          taken.set(false);
        }
      }
    }
  }
}
