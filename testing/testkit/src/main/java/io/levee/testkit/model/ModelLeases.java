package io.levee.testkit.model;

import io.levee.store.Position;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * The leases of an open model, which a reopened one does not inherit. Callers that need several
 * steps synchronize on it. The committing thread never does.
 */
final class ModelLeases {

  private final ModelStore model;
  private final Map<Position, ModelLease> leases = new HashMap<>();
  private final Map<Position, Long> availableAtMillis = new HashMap<>();

  ModelLeases(ModelStore model) {
    this.model = model;
  }

  synchronized boolean isAvailable(Position position) {
    return availableAtMillis.getOrDefault(position, Long.MIN_VALUE) <= model.nowMillis();
  }

  /** Returns the lease on a message that was not settled, whether or not it has expired. */
  synchronized Optional<ModelLease> find(Position position) {
    return Optional.ofNullable(leases.get(position)).filter(lease -> !lease.revoked);
  }

  synchronized void grant(ModelLease lease) {
    leases.put(lease.position(), lease);
    delay(lease.position(), lease.options.leaseMillis());
  }

  synchronized void delay(Position position, long millis) {
    availableAtMillis.put(position, ModelCommit.after(model.nowMillis(), millis));
  }

  synchronized boolean isActive(ModelLease lease) {
    ModelState state = model.state();
    return lease.isValidIn(model)
        && state.find(lease.position()).isPresent()
        && !state.isHeld(lease.position());
  }

  synchronized void preparing(ModelLease lease) {
    lease.prepared = true;
  }

  synchronized void rolledBack(ModelLease lease) {
    if (!model.isClosed() && isActive(lease)) {
      expire(lease, lease.options.backoffMillis(lease.attempt()));
    }
  }

  /** A prepared branch that held the message at {@code position} was rolled back. */
  synchronized void branchRolledBack(Position position) {
    find(position)
        .filter(lease -> lease.prepared)
        .ifPresent(lease -> {
          lease.prepared = false;
          int attempt = lease.attempt();
          expire(lease, attempt == 1 ? 0 : lease.options.backoffMillis(attempt));
        });
  }

  private void expire(ModelLease lease, long inMillis) {
    lease.takeoverReason = "the transaction was rolled back";
    delay(lease.position(), inMillis);
  }

  /**
   * The running and waiting jobs of an open model, in order of arrival. A job that must run alone
   * waits for all earlier ones, and all later ones wait for it, without the time limit of a real
   * store. Thread-safe.
   */
  static final class ModelIsolation {

    private static final long POLL_NANOS = 1_000_000;

    private final List<ModelLease> jobs = new ArrayList<>();

    /** Returns false if the job stopped being wanted while it waited. */
    boolean enter(ModelLease job, BooleanSupplier wanted) {
      synchronized (this) {
        jobs.add(job);
      }
      while (!mayRun(job)) {
        if (!wanted.getAsBoolean()) {
          leave(job);
          return false;
        }
        LockSupport.parkNanos(POLL_NANOS);
      }
      return true;
    }

    private synchronized boolean mayRun(ModelLease job) {
      return jobs.subList(0, jobs.indexOf(job)).stream()
          .noneMatch(earlier -> job.retry.mustRunAlone() || earlier.retry.mustRunAlone());
    }

    synchronized void leave(ModelLease job) {
      jobs.remove(job);
    }
  }
}
