package io.levee.ratis.node;

import io.levee.ratis.control.ControlException;
import io.levee.store.cluster.ReplicaRole;
import io.levee.store.worker.OomSafeLoop;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the leader's role from a node that is stuck or damaged. It does not touch the disk itself,
 * so it keeps running when the disk hangs.
 */
final class LeaderWatchdog {
  private static final Logger log = LoggerFactory.getLogger(RatisReplica.class);
  private static final long TICK_MILLIS = 200;
  private static final long PROBE_MILLIS = 2000;
  private static final long NOT_WAITING = Long.MIN_VALUE;

  private final NodeContext node;
  private final Member member;
  private final LeaderStores leaderStores;
  private final StepDownCause cause;
  private final CountDownLatch stop = new CountDownLatch(1);
  private final CountDownLatch probeClosed = new CountDownLatch(1);
  private volatile long probeSinceNanos = NOT_WAITING;
  private volatile long applySinceNanos = NOT_WAITING;
  private long lastRead;
  private long endedTerm = -1;
  private long nextHandoverNanos = System.nanoTime();

  LeaderWatchdog(NodeContext node, Member member, LeaderStores leaderStores) {
    this.node = node;
    this.member = member;
    this.leaderStores = leaderStores;
    this.cause =
        new StepDownCause(
            node.options().electionTimeout(),
            () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
  }

  void start(Path probeFile) throws IOException {
    RandomAccessFile probe = new RandomAccessFile(probeFile.toFile(), "rw");
    node.threads("disk-probe").execute(() -> probe(probe));
    node.threads("watchdog").execute(new OomSafeLoop(this::watch, log::warn));
  }

  /** How long a probe or a committed entry has waited for the disk without progress. */
  Duration diskStall() {
    return Duration.ofNanos(Math.max(since(probeSinceNanos), since(applySinceNanos)));
  }

  private static long since(long nanos) {
    return nanos == NOT_WAITING ? 0 : System.nanoTime() - nanos;
  }

  private void probe(RandomAccessFile file) {
    try (file) {
      new OomSafeLoop(() -> syncWhileIdle(file), log::warn).run();
    } catch (IOException e) {
      log.warn("Node {} could not close its disk probe.", node.self().id(), e);
    } finally {
      probeClosed.countDown();
    }
  }

  /** Applied entries show that the disk works, so only an idle node syncs the probe. */
  private void syncWhileIdle(RandomAccessFile file) {
    for (long seen = -1; !stopsWithin(PROBE_MILLIS); seen = member.raft().lastRead()) {
      if (member.raft().lastRead() == seen || probeSinceNanos != NOT_WAITING) {
        sync(file);
      }
    }
  }

  /** A probe that fails counts as waiting, until a later one succeeds. */
  private void sync(RandomAccessFile file) {
    boolean first = probeSinceNanos == NOT_WAITING;
    if (first) {
      probeSinceNanos = System.nanoTime();
    }
    try {
      file.seek(0);
      file.write(0);
      file.getFD().sync();
      probeSinceNanos = NOT_WAITING;
    } catch (IOException e) {
      if (first) {
        log.warn("Node {} cannot write to its disk: {}", node.self().id(), e.toString());
      }
    }
  }

  private void watch() {
    while (awaitTick()) {
      try {
        check(member.raft());
      } catch (RuntimeException e) {
        if (stop.getCount() > 0 && member.raft().isAlive()) {
          log.warn(
              "Node {} could not give up the leader's role: {}", node.self().id(), e.toString());
        }
      }
    }
  }

  private boolean awaitTick() {
    cause.beforeSleep(TICK_MILLIS);
    boolean stopped = stopsWithin(TICK_MILLIS);
    cause.afterSleep();
    return !stopped;
  }

  /** Logs why Ratis has taken the leader's role. Does not block, because Ratis holds its locks. */
  void deposed() {
    String reason = cause.describe(member.raft().term());
    node.threads("step-down").execute(() -> logStepDown(reason));
  }

  private void logStepDown(String reason) {
    log.warn("Node {} steps down, because {}.", node.self().id(), reason);
  }

  private void check(RaftNode raft) {
    long read = raft.lastRead();
    if (read != lastRead || read >= raft.commitIndex()) {
      applySinceNanos = NOT_WAITING;
    } else if (applySinceNanos == NOT_WAITING) {
      applySinceNanos = System.nanoTime();
    }
    lastRead = read;
    member.checkScrubber();
    if (raft.role() != ReplicaRole.LEADER || raft.members().size() == 1) {
      return;
    }
    cause.sample(raft.term(), raft.followerSilence());
    Duration limit = node.options().stallTimeout();
    if (diskStall().compareTo(limit) > 0) {
      stepDown(raft, "its disk has made no progress for " + limit.toMillis() + " ms");
    } else if (raft.oldestCommitAge().compareTo(limit) > 0) {
      stepDown(raft, "a commit has waited for " + limit.toMillis() + " ms");
    } else if (member.storeDamage().isPresent()
        && raft.readyTerm().isPresent()
        && System.nanoTime() - nextHandoverNanos >= 0) {
      member.setWithoutSuccessor(!Handover.run(node, raft, false, member.storeDamage().get()));
      nextHandoverNanos = System.nanoTime() + node.options().electionTimeout().toNanos();
    }
  }

  /**
   * The log file may be on the disk that hangs. That blocks Ratis as soon as it logs, so the
   * step-down runs on another thread. If it has no effect, a follower ends the term.
   */
  private void stepDown(RaftNode raft, String reason) {
    leaderStores.fence(reason);
    long term = raft.term();
    if (term == endedTerm) {
      raft.callElection();
    } else {
      endedTerm = term;
      node.threads("step-down").execute(() -> stepDownAndLog(raft, reason));
    }
    stopsWithin(node.options().electionTimeout().toMillis());
  }

  /**
   * A follower starts the election at once. Otherwise this node's timer would expire first, and it
   * could win every election although it is stuck.
   */
  private void stepDownAndLog(RaftNode raft, String reason) {
    try {
      try {
        raft.callElection();
      } finally {
        raft.stepDown(node.options().electionTimeout());
      }
      logStepDown(reason);
    } catch (ControlException e) {
      log.warn(
          "Node {} steps down, because {}. Ratis has not confirmed it: {}",
          node.self().id(),
          reason,
          e.getMessage());
    }
  }

  private boolean stopsWithin(long millis) {
    try {
      return stop.await(millis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return true;
    }
  }

  /** Does not wait long for a probe that hangs. */
  void stop() {
    stop.countDown();
    try {
      if (!probeClosed.await(1, TimeUnit.SECONDS)) {
        log.debug("Node {} leaves its disk probe running.", node.self().id());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
