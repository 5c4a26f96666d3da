package io.levee.ratis.node;

import io.levee.leveldb.engine.backup.Rescue;
import io.levee.leveldb.engine.session.CatchUp;
import io.levee.ratis.control.ControlClient;
import io.levee.ratis.control.ControlException;
import io.levee.ratis.log.ReplicaStore;
import io.levee.store.cluster.Peer;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements {@link CatchUp} as a read barrier: the leader commits an entry, and this node applies
 * it. Also records when the node was last up to date, which is the age of a {@link Rescue}.
 */
final class LeaderSync {

  private static final Logger log = LoggerFactory.getLogger(RatisReplica.class);

  /** Outlasts an election, and ends before a tool stops waiting for the answer. */
  private static final Duration LIMIT = Duration.ofSeconds(20);

  private static final long RETRY_MILLIS = 200;
  private static final long POLL_MILLIS = 5;
  private static final long RECORD_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** At {@code time}, a leader had committed the log up to {@code index}. */
  private record Contact(Instant time, long index) {}

  private final NodeContext node;
  private final RaftNode raft;
  private final ReplicaStore store;
  private final CountDownLatch stop = new CountDownLatch(1);
  private Optional<Contact> pending = Optional.empty();
  private long recordedNanos = System.nanoTime() - RECORD_NANOS;

  LeaderSync(NodeContext node, RaftNode raft, ReplicaStore store) {
    this.node = node;
    this.raft = raft;
    this.store = store;
  }

  /** Returns the reason unless the store has all that was confirmed before. Thread-safe. */
  Optional<String> await() {
    long deadline = System.nanoTime() + LIMIT.toNanos();
    OptionalLong barrier = OptionalLong.empty();
    String obstacle;
    try {
      do {
        try {
          barrier = barrier.isPresent() ? barrier : OptionalLong.of(commitBarrier());
          if (hasApplied(barrier.getAsLong())) {
            return Optional.empty();
          }
          obstacle =
              "It has applied entry %d of %d."
                  .formatted(store.applied().index(), barrier.getAsLong());
        } catch (ControlException e) {
          obstacle = e.getMessage();
        }
        if (stop.await(barrier.isPresent() ? POLL_MILLIS : RETRY_MILLIS, TimeUnit.MILLISECONDS)) {
          return Optional.of("Node %s is stopping.".formatted(node.self().id()));
        }
      } while (System.nanoTime() - deadline < 0);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.of("The wait for the leader was interrupted.");
    }
    return Optional.of(
        "Node %s has not caught up within %d s. %s"
            .formatted(node.self().id(), LIMIT.toSeconds(), obstacle));
  }

  /** A deposed leader cannot commit, whether it knows that or not. */
  private long commitBarrier() {
    Optional<String> id = raft.leaderId();
    Peer leader =
        raft.members().stream()
            .filter(member -> id.equals(Optional.of(member.id())))
            .findAny()
            .orElseThrow(() -> new ControlException("It knows no leader."));
    try {
      if (leader.equals(node.self())) {
        return raft.confirm(node.options().electionTimeout());
      }
      try (ControlClient client = node.connect(leader)) {
        return client.confirm(store.cluster());
      }
    } catch (ControlException e) {
      throw new ControlException(
          "Leader %s has not confirmed that it still leads. %s"
              .formatted(leader.id(), e.getMessage()),
          e);
    }
  }

  /** The store's index alone could be from a history that the cluster has lost. */
  private boolean hasApplied(long index) {
    return raft.lastRead() >= index && store.applied().index() >= index;
  }

  /** Called regularly by the node's thread. */
  void record() {
    if (pending.isEmpty() && System.nanoTime() - recordedNanos >= RECORD_NANOS) {
      Instant now = Instant.now();
      OptionalLong index =
          raft.readyTerm().isPresent()
              ? OptionalLong.of(raft.commitIndex())
              : raft.leadersCommitIndex();
      pending =
          raft.clusterSilence()
              .filter(silence -> index.isPresent())
              .map(silence -> new Contact(now.minus(silence), index.getAsLong()));
    }
    if (pending.isPresent() && hasApplied(pending.get().index())) {
      try {
        Rescue.recordCaughtUp(node.directory().root(), pending.get().time());
      } catch (IOException e) {
        // The earlier time stays true, and the log's own writes report a full or failing disk.
        log.debug("Node {} cannot write {}.", node.self().id(), Rescue.FILE, e);
      }
      pending = Optional.empty();
      recordedNanos = System.nanoTime();
    }
  }

  /** Ends the waits, which would keep the engine from closing. */
  void stop() {
    stop.countDown();
  }
}
