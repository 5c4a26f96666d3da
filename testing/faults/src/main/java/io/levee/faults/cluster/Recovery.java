package io.levee.faults.cluster;

import io.levee.faults.history.Finding;
import io.levee.store.StoreException;
import io.levee.store.cluster.ClusterStatus;
import io.levee.store.cluster.ReplicaHealth;
import io.levee.store.cluster.ReplicaStatus;
import io.levee.store.cluster.Verification;
import io.levee.system.TestBroker;
import io.levee.system.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Waits for the cluster to recover by itself. It only asks for the status and for verify. */
public record Recovery(TestCluster cluster) {

  public static final Duration LIMIT = Duration.ofMinutes(2);

  private static final Duration VERIFY_LIMIT = Duration.ofSeconds(20);
  private static final long POLL_MILLIS = 400;

  /**
   * Waits until all nodes are healthy and equal. It repeats a failed verify, which may be the first
   * read of damaged data and so start a heal.
   */
  public void await() throws InterruptedException {
    awaitHealthy(LIMIT, () -> verify().orElse(""));
  }

  /** Waits until all nodes are healthy, and {@code problem} then returns an empty text. */
  public void awaitHealthy(Duration limit, Supplier<String> problem) throws InterruptedException {
    long start = System.nanoTime();
    long committed = Long.MAX_VALUE;
    String last = "none has run";
    while (true) {
      cluster.checkNotCrashed();
      Optional<ClusterStatus> status = cluster.status();
      long current =
          status
              .flatMap(ClusterStatus::leader)
              .map(ReplicaStatus::commitIndex)
              .orElse(Long.MAX_VALUE);
      // Under load the commit index keeps moving, so that of the previous poll is enough.
      long index = Math.min(committed, current);
      if (isHealthy(status, index)) {
        last = problem.get();
        if (last.isEmpty() && isHealthy(cluster.status(), index)) {
          return;
        }
      }
      if (System.nanoTime() - start > limit.toNanos()) {
        throw Finding.STALLED.failure(
            "The cluster did not recover within %d s:%s\n  Last check: %s"
                .formatted(limit.toSeconds(), describe(status), last));
      }
      committed = current;
      Thread.sleep(POLL_MILLIS);
    }
  }

  /** All nodes must be members, follow one leader, have applied the index and report no damage. */
  private static boolean isHealthy(Optional<ClusterStatus> status, long index) {
    return status.isPresent()
        && TestCluster.hasCaughtUp(status.get(), index)
        && status.get().nodes().stream()
            .allMatch(node -> node.member() && node.status().flatMap(Recovery::damage).isEmpty());
  }

  /** Returns the damage that a node has found and not yet healed. */
  public static Optional<String> damage(ReplicaStatus status) {
    return status.health().flatMap(ReplicaHealth::damage);
  }

  private Optional<String> verify() {
    try {
      Verification result = cluster.admin().verify(VERIFY_LIMIT);
      return result.equal() && result.nodes().size() == cluster.nodes().size()
          ? Optional.empty()
          : Optional.of(result.toString());
    } catch (StoreException e) {
      if (e.code() != StoreException.Code.CLUSTER_UNAVAILABLE) {
        throw e;
      }
      return Optional.of(e.getMessage());
    }
  }

  /** Waits until each of {@code nodes} has started far enough to report its status. */
  public void awaitAnswers(List<TestBroker> nodes) throws InterruptedException {
    awaitStatus(
        "an answer from " + nodes,
        status -> nodes.stream().allMatch(node -> statusOf(node, status).isPresent()));
  }

  public ClusterStatus awaitStatus(String what, Predicate<ClusterStatus> condition)
      throws InterruptedException {
    long start = System.nanoTime();
    while (true) {
      cluster.checkNotCrashed();
      Optional<ClusterStatus> status = cluster.status();
      if (status.filter(condition).isPresent()) {
        return status.get();
      }
      if (System.nanoTime() - start > LIMIT.toNanos()) {
        throw Finding.STALLED.failure(
            "Waited %d s for %s:%s".formatted(LIMIT.toSeconds(), what, describe(status)));
      }
      Thread.sleep(POLL_MILLIS);
    }
  }

  public static Optional<ReplicaStatus> statusOf(TestBroker node, ClusterStatus status) {
    return status.nodes().stream()
        .filter(each -> each.peer().id().equals(node.id()))
        .findFirst()
        .flatMap(ClusterStatus.Node::status);
  }

  private static String describe(Optional<ClusterStatus> status) {
    return status.map(known -> " " + known.nodes()).orElse(" no node answers");
  }
}
