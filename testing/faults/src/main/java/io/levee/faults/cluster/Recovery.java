package io.levee.faults.cluster;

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
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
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
    AtomicLong committed = new AtomicLong(Long.MAX_VALUE);
    AtomicReference<String> last = new AtomicReference<>("none has run");
    Predicate<ClusterStatus> recovered =
        status -> {
          long current = status.leader().map(ReplicaStatus::commitIndex).orElse(Long.MAX_VALUE);
          // Under load the commit index keeps moving, so that of the previous poll is enough.
          long index = Math.min(committed.getAndSet(current), current);
          return isHealthy(status, index)
              && last.updateAndGet(old -> problem.get()).isEmpty()
              && cluster.status().filter(after -> isHealthy(after, index)).isPresent();
        };
    awaitStatus(() -> "a recovery (last check: " + last + ")", limit, recovered);
  }

  /** All nodes must be members, follow one leader, have applied the index and report no damage. */
  private static boolean isHealthy(ClusterStatus status, long index) {
    return TestCluster.hasCaughtUp(status, index)
        && status.nodes().stream()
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
    return awaitStatus(() -> what, LIMIT, condition);
  }

  private ClusterStatus awaitStatus(
      Supplier<String> what, Duration limit, Predicate<ClusterStatus> condition)
      throws InterruptedException {
    return cluster.poll(
        () -> what.get() + " in " + cluster.status(),
        POLL_MILLIS,
        limit,
        () -> cluster.status().filter(condition));
  }

  public static Optional<ReplicaStatus> statusOf(TestBroker node, ClusterStatus status) {
    return status.nodes().stream()
        .filter(each -> each.peer().id().equals(node.id()))
        .findFirst()
        .flatMap(ClusterStatus.Node::status);
  }
}
