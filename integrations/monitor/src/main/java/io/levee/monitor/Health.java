package io.levee.monitor;

import io.levee.activemq.admin.MonitoredBroker.Phase;
import io.levee.store.cluster.ReplicaHealth;
import io.levee.store.cluster.ReplicaRole;
import io.levee.store.cluster.ReplicaStatus;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The rules of the three probes. Each returns why the probe fails, or empty if it passes.
 *
 * @param firstFailure why the store of this start has failed, even if it was reopened since
 * @param overdue how long the samples are late, because their reads hang
 */
record Health(
    Phase phase,
    Optional<String> firstFailure,
    StoreSample store,
    NodeSample node,
    Duration overdue) {

  /** Only what a restart can cure counts: a hanging disk or a lost majority does not. */
  Optional<String> notLive() {
    if (node.status().isEmpty()) {
      return storeFailure();
    }
    // The store of a deposed leader has failed too, but its node is well.
    return node.status()
        .filter(status -> status.role() == ReplicaRole.FAILED)
        .map(status -> "The node has failed: " + status.detail());
  }

  /** A ready broker serves clients or could take over. */
  Optional<String> notReady() {
    return notLive()
        .or(() -> when(isEnding(), describe()))
        .or(this::unreadable)
        .or(this::stalled)
        .or(() -> node.status().isPresent() ? nodeNotReady(node.status().get()) : singleNotReady());
  }

  Optional<String> notActive() {
    return when(phase != Phase.ACTIVE, describe()).or(this::storeFailure);
  }

  private Optional<String> storeFailure() {
    return store
        .failure()
        .or(() -> firstFailure.filter(reason -> isEnding()))
        .map(reason -> "The store has failed: " + reason);
  }

  private boolean isEnding() {
    return phase == Phase.STOPPING || phase == Phase.RESTARTING;
  }

  private Optional<String> unreadable() {
    boolean single = node.status().isEmpty();
    return when(
        single
            && ((phase == Phase.ACTIVE && store.metrics().isEmpty())
                || (phase == Phase.STANDBY && store.disk().isEmpty())),
        "The store's directory has not been read yet, or cannot be read.");
  }

  private Optional<String> stalled() {
    Duration stall = diskStall();
    return when(
        stall.compareTo(ReplicaHealth.STALLED_AFTER) >= 0,
        "The store has made no progress for " + stall.toSeconds() + " s.");
  }

  private Optional<String> singleNotReady() {
    return when(phase != Phase.ACTIVE && phase != Phase.STANDBY, describe());
  }

  private Optional<String> nodeNotReady(ReplicaStatus status) {
    Optional<String> damage = status.health().flatMap(ReplicaHealth::damage);
    if (damage.isPresent()) {
      return Optional.of("The node is recovering from damage: " + damage.get());
    }
    String state =
        switch (status.role()) {
          case FOLLOWER -> "The node is catching up with the leader.";
          case CANDIDATE -> "The node knows no leader.";
          default -> "The node is " + lowerCase(status.role()) + ".";
        };
    return when(!node.caughtUp(), (state + " " + status.detail()).strip());
  }

  /** How long the store or the node has waited for a write or a read without progress. */
  Duration diskStall() {
    Duration ofNode =
        node.status()
            .flatMap(ReplicaStatus::health)
            .map(ReplicaHealth::diskStall)
            .orElse(Duration.ZERO);
    return Collections.max(List.of(store.writeStall(), ofNode, overdue));
  }

  String describe() {
    return "The broker is " + (phase == Phase.STANDBY ? "a standby" : lowerCase(phase)) + ".";
  }

  private static String lowerCase(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }

  private static Optional<String> when(boolean failing, String reason) {
    return failing ? Optional.of(reason) : Optional.empty();
  }
}
