package io.levee.ratis.node;

import io.levee.ratis.control.ControlClient;
import io.levee.ratis.control.ControlException;
import io.levee.ratis.control.Survey;
import io.levee.store.cluster.Peer;
import io.levee.store.worker.OomSafeLoop;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the other nodes to keep their logs from the start of a copy until this node has caught up.
 * It asks all of them, because any may be the leader by then.
 */
final class LogHoldRenewal {
  private static final Logger log = LoggerFactory.getLogger(RatisReplica.class);
  private static final long INTERVAL_SECONDS = 2;
  private static final long GIVE_UP_NANOS = TimeUnit.SECONDS.toNanos(60);

  private final NodeContext node;
  private volatile long index;
  private volatile CountDownLatch released = new CountDownLatch(0);
  private long progressNanos;
  private long target;
  private boolean copied;
  private boolean following;

  LogHoldRenewal(NodeContext node) {
    this.node = node;
  }

  /** Returns when the nodes that answer keep the entries after {@code from}. */
  void start(UUID cluster, Survey others, long from) {
    index = from;
    copied = false;
    following = false;
    target = Long.MAX_VALUE;
    List<Peer> peers =
        others.reports().values().stream().map(report -> report.identity().node()).toList();
    send(cluster, peers, from);
    if (released.getCount() == 0) {
      CountDownLatch end = new CountDownLatch(1);
      released = end;
      node.threads("log-hold")
          .execute(new OomSafeLoop(() -> renew(cluster, peers, end), log::warn));
    }
  }

  private void renew(UUID cluster, List<Peer> peers, CountDownLatch end) {
    try {
      while (!end.await(INTERVAL_SECONDS, TimeUnit.SECONDS)) {
        send(cluster, peers, index);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    if (released.getCount() == 0) {
      send(cluster, peers, Long.MAX_VALUE);
    }
  }

  private void send(UUID cluster, List<Peer> peers, long after) {
    for (Peer peer : peers) {
      try (ControlClient client = node.connect(peer)) {
        client.keepLog(cluster, node.self().id(), after);
      } catch (ControlException e) {
        log.debug("Node {} could not hold the log of {}.", node.self().id(), peer, e);
      }
    }
  }

  /** Moves the hold along with the node's log, and ends it when that is current or stuck. */
  void follow(RaftNode raft) {
    if (released.getCount() == 0) {
      return;
    }
    long last = raft.lastEntry().index();
    if (!following || last > index) {
      following = true;
      index = last;
      progressNanos = System.nanoTime();
    }
    // Under load the log never has the newest commit, so that of the previous call is enough.
    boolean caughtUp = last >= target;
    target = raft.leadersCommitIndex().orElse(Long.MAX_VALUE);
    if (caughtUp || System.nanoTime() - progressNanos > GIVE_UP_NANOS) {
      release();
    }
  }

  void copyFinished() {
    copied = true;
  }

  /** Whether the node has finished a copy, and has not caught up since. */
  boolean isCatchingUp() {
    return copied && released.getCount() > 0;
  }

  void release() {
    released.countDown();
  }
}
