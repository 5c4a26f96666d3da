package io.levee.faults.jobs;

import io.levee.store.Destination;
import java.util.List;

/** The jobs of a run. A job's number decides how it behaves. */
public enum Mix {
  /** Many workers on short leases. Some jobs fail once, some always, and some are slow. */
  BUSY(List.of("jobs"), 16, 50, List.of(0L, 2L), 600),
  /** Jobs are also delayed, or kill the process. The backoff is longer than a restart. */
  MIXED(List.of("jobs", "more"), 4, 200, List.of(1_500L), 150);

  static final int ATTEMPTS = 4;

  @SuppressWarnings("ImmutableEnumChecker") // both lists are immutable
  final List<Destination> queues;

  @SuppressWarnings("ImmutableEnumChecker")
  final List<Long> backoffMillis;

  final int workersPerQueue;
  final long leaseMillis;
  final int maxJobsPerRound;

  Mix(List<String> queues, int workers, long leaseMillis, List<Long> backoffMillis, int maxJobs) {
    this.queues = queues.stream().map(Destination::queue).toList();
    this.workersPerQueue = workers;
    this.leaseMillis = leaseMillis;
    this.backoffMillis = backoffMillis;
    this.maxJobsPerRound = maxJobs;
  }

  boolean kills(long job) {
    return this == MIXED && (job % 1000 == 10 || exits(job));
  }

  /** Such a job ends the process with its shutdown hooks, which close the consumers. */
  boolean exits(long job) {
    return this == MIXED && job % 1000 == 130;
  }

  boolean fails(long job, int attempt) {
    return this == BUSY
        ? job % 97 == 1 || (job % 13 == 1 && attempt == 1)
        : job % 100 == 21 || (job % 20 == 1 && attempt == 1);
  }

  boolean outlivesLease(long job, int attempt) {
    return this == BUSY ? job % 61 == 2 && attempt == 1 : job % 16 == 8 || job % 16 == 9;
  }

  long delayMillis(long job) {
    return this == MIXED && job % 5 == 0 && !kills(job) ? 1 + job * 37 % 2_500 : 0;
  }

  /** On the short leases of {@link #BUSY}, any job can use up its attempts. */
  boolean mayDie(long job) {
    return this == BUSY || kills(job) || fails(job, ATTEMPTS);
  }
}
