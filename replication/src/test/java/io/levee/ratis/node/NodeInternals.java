package io.levee.ratis.node;

import static org.awaitility.Awaitility.await;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.leveldb.cluster.Replica;
import io.levee.ratis.TestReplicas;
import io.levee.ratis.control.ControlException;
import io.levee.ratis.log.Command;
import io.levee.ratis.log.ReplicationFormat;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/** What the tests need of a running node beyond the public API. */
final class NodeInternals {

  private final Member member;

  NodeInternals(Replica replica) {
    member = ((RatisReplica) replica).member().orElseThrow();
  }

  RaftNode raft() {
    return member.raft();
  }

  /** Has the effect of a watchdog whose thread gets no processor. */
  void stopWatchdog() throws ReflectiveOperationException {
    Field watchdog = Member.class.getDeclaredField("watchdog");
    watchdog.setAccessible(true);
    ((LeaderWatchdog) watchdog.get(member)).stop();
  }

  /** Has the effect of damage that the state machine meets. */
  void failToApply() {
    member.failed("cannot apply", new EngineException(EngineException.Code.CORRUPT, "as armed"));
  }

  int format() {
    return member.followerSpace().format(member.raft());
  }

  /** Waits until this node's background survey has learned the format of every member. */
  void awaitCurrentFormat() {
    await().atMost(TestReplicas.LIMIT).until(() -> format() == ReplicationFormat.CURRENT);
  }

  Engine engine() {
    return member.store().engine();
  }

  /** Deletes every key on all nodes, through the log. This node must lead, with no store open. */
  void deleteEverything() {
    Batch batch = new Batch();
    member
        .store()
        .scanAll(
            entry -> {},
            (key, value) -> {
              batch.delete(key);
              return true;
            });
    TermLease lease =
        new TermLease(member.raft()::submit, "test", member.raft().readyTerm().orElseThrow());
    lease.commit(new Command.Barrier(lease.term()));
    new ReplicatedEngine(engine(), lease, () -> Long.MAX_VALUE, this::format)
        .write(batch, Durability.SYNC);
  }

  /** Runs {@code work} while the node can neither apply an entry nor send a snapshot. */
  <T> T whileStalled(Supplier<T> work) throws InterruptedException {
    Semaphore stalled = new Semaphore(0);
    Semaphore resume = new Semaphore(0);
    CompletableFuture<Void> scan =
        CompletableFuture.runAsync(
            () ->
                member
                    .store()
                    .scanAll(
                        entry -> {
                          stalled.release();
                          resume.acquireUninterruptibly();
                        },
                        (key, value) -> false),
            task -> new Thread(task).start());
    stalled.acquire();
    try {
      return work.get();
    } finally {
      resume.release();
      scan.join();
    }
  }

  /** Retries, because the timer of an earlier transfer in Ratis can fail the current one. */
  void transferTo(String id) {
    await()
        .atMost(TestReplicas.LIMIT)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(10))
        .pollInSameThread()
        .dontCatchUncaughtExceptions()
        .ignoreException(ControlException.class)
        .until(() -> {
          if (member.raft().readyTerm().isPresent()) {
            member.raft().transfer(id, Duration.ofSeconds(5), "the test asks for it");
          }
          return member.raft().leaderId().filter(id::equals).isPresent();
        });
  }
}
