package io.levee.testkit.model;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * The running and waiting jobs of an open model, in order of arrival. A job that must run alone
 * waits for all earlier ones, and all later ones wait for it, without the time limit of a real
 * store. Thread-safe.
 */
final class ModelIsolation {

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
