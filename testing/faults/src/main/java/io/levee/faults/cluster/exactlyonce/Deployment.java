package io.levee.faults.cluster.exactlyonce;

import io.levee.faults.cluster.exactlyonce.worker.Manager;
import io.levee.faults.cluster.exactlyonce.worker.WorkerProcess;
import io.levee.system.TestCluster;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;

/** The brokers and clients of a run. */
record Deployment(
    TestCluster brokers,
    Map<Manager, WorkerProcess> workers,
    OrderProducer producer,
    InvoiceForwarder forwarder) {

  /** The limit of a wait for progress. It exceeds the workers' usual transaction timeout. */
  static final Duration PROGRESS_LIMIT = Duration.ofSeconds(90);

  private static final long POLL_MILLIS = 20;

  /** Returns whether {@code condition} came true in time. Throws if a process or a send fails. */
  boolean await(Duration limit, Callable<Boolean> condition) throws Exception {
    long start = System.nanoTime();
    while (!condition.call()) {
      brokers.checkNotCrashed();
      producer.checkNotFailed();
      forwarder.checkNotFailed();
      for (WorkerProcess worker : workers.values()) {
        worker.checkNotCrashed();
      }
      if (System.nanoTime() - start > limit.toNanos()) {
        return false;
      }
      Thread.sleep(POLL_MILLIS);
    }
    return true;
  }
}
