package io.levee.store.worker;

import io.levee.store.StoreException;
import io.levee.store.StoreException.Category;
import io.levee.store.StoreException.Code;
import io.levee.store.worker.Job.Interruption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Renews the leases of a pool's jobs and enforces their run time. It sleeps while there are none.
 */
final class Watchdog<D> {

  /** Limits how late an interrupt comes, and how late a shortened lease time is noticed. */
  private static final long LONGEST_TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private final String name;
  private final Map<Object, Job<D>> jobs;
  private final long maxRunMillis;
  private final LongSupplier leaseMillis;
  private final Consumer<List<D>> extend;
  private final Thread thread;
  private volatile boolean idle;
  private volatile boolean stopped;

  Watchdog(
      String name,
      Map<Object, Job<D>> jobs,
      long maxRunMillis,
      LongSupplier leaseMillis,
      Consumer<List<D>> extend) {
    this.name = name;
    this.jobs = jobs;
    this.maxRunMillis = maxRunMillis;
    this.leaseMillis = leaseMillis;
    this.extend = extend;
    thread = Thread.ofPlatform().daemon().name("levee-watchdog " + name).unstarted(this::run);
  }

  void start() {
    thread.start();
  }

  /** Call after a job was added. */
  void wake() {
    if (idle) {
      LockSupport.unpark(thread);
    }
  }

  void stop() {
    stopped = true;
    LockSupport.unpark(thread);
  }

  private void run() {
    while (!stopped) {
      idle = true;
      if (jobs.isEmpty()) {
        LockSupport.park(this);
      }
      idle = false;
      long pause = LONGEST_TICK_NANOS;
      try {
        pause = stopped ? 0 : check();
      } catch (RuntimeException | OutOfMemoryError e) {
        report(e);
      }
      LockSupport.parkNanos(this, pause);
      Thread.interrupted(); // it would end every park at once
    }
  }

  /** Returns the time until the next check. */
  private long check() {
    long maxRunNanos = TimeUnit.MILLISECONDS.toNanos(maxRunMillis);
    jobs.forEach((position, job) -> {
      if (job.interruptAfter(maxRunNanos, Interruption.TIMEOUT)) {
        ConsumerLog.warn(
            "Interrupting the handler of message %s of %s after %d ms. The attempt fails when it returns."
                .formatted(position, name, maxRunMillis));
      }
    });
    long interval = TimeUnit.MILLISECONDS.toNanos(leaseMillis.getAsLong()) / 4;
    renew(interval);
    return Math.min(LONGEST_TICK_NANOS, Math.min(maxRunNanos / 4, interval));
  }

  /** Renews all leases that are due together, because a consumer group needs a commit for it. */
  private void renew(long intervalNanos) {
    List<Job<D>> running = List.copyOf(jobs.values());
    List<Job<D>> due = new ArrayList<>(running.size());
    try {
      for (Job<D> job : running) {
        if (job.beginRenewal(intervalNanos)) {
          due.add(job);
        }
      }
      if (!due.isEmpty()) {
        extend.accept(due.stream().map(job -> job.newest).toList());
      }
    } finally {
      for (int index = 0; index < due.size(); index++) { // needs no heap
        due.get(index).endRenewal();
      }
    }
  }

  private void report(Throwable failure) {
    if (failure instanceof StoreException e
        && (e.category() == Category.FATAL
            || e.code() == Code.NOT_A_GROUP
            || e.code() == Code.NOT_A_TOPIC)) {
      return; // the workers meet the same error, and report it
    }
    try {
      ConsumerLog.warn(
          "Consumer %s could not renew its leases. Its messages may be redelivered."
              .formatted(name),
          failure);
    } catch (RuntimeException | OutOfMemoryError cannotLog) {
      // The renewals must go on even without a log.
    }
  }
}
