package io.levee.faults.cluster.xa;

import io.levee.system.TestCluster;
import java.util.concurrent.BrokenBarrierException;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Stops one client at a moment until the leader is dead. The clients of a round share a barrier
 * whose action kills the leader, so one kill catches each of them at its step.
 */
final class Tripwire {

  private final TestCluster cluster;
  private final Moment moment;
  private final CyclicBarrier kill;
  private final AtomicBoolean armed = new AtomicBoolean();
  private volatile boolean tripped;

  Tripwire(TestCluster cluster, Moment moment, CyclicBarrier kill) {
    this.cluster = cluster;
    this.moment = moment;
    this.kill = kill;
  }

  void arm() {
    armed.set(true);
  }

  /** Reports that the client is at a moment. Returns whether the leader was killed there. */
  boolean pass(Moment.Call call, Moment.Timing timing) {
    if (!moment.equals(new Moment(call, timing)) || !armed.getAndSet(false)) {
      return false;
    }
    try {
      kill.await(2 * TestCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      if (timing == Moment.Timing.AFTER) {
        cluster.awaitActive();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("Interrupted at " + moment, e);
    } catch (BrokenBarrierException | TimeoutException e) {
      throw new IllegalStateException("The leader was not killed at " + moment, e);
    }
    tripped = true;
    return true;
  }

  boolean hasTripped() {
    return tripped;
  }
}
