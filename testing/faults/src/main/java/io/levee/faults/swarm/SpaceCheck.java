package io.levee.faults.swarm;

import io.levee.faults.swarm.Findings.Kind;
import io.levee.faults.swarm.Seed.Aborted;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeoutException;

/** Drains a store, and checks that its disk space comes back without a restart. */
final class SpaceCheck {

  private static final Duration LIMIT = Duration.ofSeconds(60);

  /** The promised 64 MB beyond twice the live bytes, scaled down like the write buffer. */
  private static final long ALLOWANCE_BYTES = 3 << 20;

  private static final int BACKLOG_MESSAGES = 24;
  private static final int MESSAGE_BYTES = 240_000;

  private final Seed seed;
  private final RunningStore running;
  private final Path store;
  private final Workload workload;

  SpaceCheck(Seed seed, RunningStore running, Path store, Workload workload) {
    this.seed = seed;
    this.running = running;
    this.store = store;
    this.workload = workload;
  }

  /** Builds a backlog above the allowance that outlives its neighbours, and drains it slowly. */
  void drainSlowly(SplittableRandom random) throws InterruptedException, TimeoutException, Aborted {
    drainFast();
    List<String> queues = new ArrayList<>();
    for (int i = 0; i < BACKLOG_MESSAGES; i++) {
      queues.add(workload.slowQueue());
      running.commit(List.of(workload.among(queues.get(i), MESSAGE_BYTES, 4)));
      Map<String, Integer> neighbours = seed.oracle().backlog();
      neighbours.keySet().removeAll(queues);
      running.commit(Workload.drain(neighbours));
    }
    Seed.require("limit", running.child().call("limit", ALLOWANCE_BYTES));
    // The long pause leaves a housekeeping round without deletions between two messages.
    int interval = seed.settings().broker() ? 1_000 : Settings.HOUSEKEEPING_MILLIS;
    int pause = random.nextInt(4) == 0 ? interval / 4 : 2 * interval + 400;
    Thread.sleep(3_000); // or the compactions that are still due would reclaim the backlog too
    for (String queue : queues) {
      Thread.sleep(pause);
      running.commit(List.of(Workload.receive(queue, 1)));
    }
  }

  void drainFast() throws InterruptedException, TimeoutException, Aborted {
    running.commit(Workload.drain(seed.oracle().backlog()));
  }

  /** Waits until disk use is within its bound and a send is accepted. */
  void awaitSpace() throws IOException, InterruptedException, TimeoutException {
    long bound = 2 * seed.oracle().liveBytes() + ALLOWANCE_BYTES;
    long deadline = System.nanoTime() + LIMIT.toNanos();
    seed.count("space", diskBytes() > bound ? "waited-for" : "within-bound-at-once");
    while (diskBytes() > bound || !acceptsSend()) {
      if (System.nanoTime() > deadline) {
        seed.findings()
            .add(
                Kind.SPACE_NOT_FREED,
                "%s s after the drain the store takes %s bytes of %s allowed, and %s sends"
                    .formatted(
                        LIMIT.toSeconds(),
                        diskBytes(),
                        bound,
                        acceptsSend() ? "accepts" : "refuses"));
        return;
      }
      Thread.sleep(250);
    }
  }

  private boolean acceptsSend() throws InterruptedException, TimeoutException {
    return running.tryCommit(List.of(workload.among(workload.slowQueue(), 10, 0))).isEmpty();
  }

  /** Leaves out the ballast, whose size is an option. A file that vanishes has the length 0. */
  private long diskBytes() throws IOException {
    return RawFiles.names(store).stream()
        .filter(name -> !name.equals("levee.ballast"))
        .mapToLong(name -> store.resolve(name).toFile().length())
        .sum();
  }
}
