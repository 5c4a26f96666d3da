package io.levee.faults.cluster.exactlyonce.worker;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;

/** The timeouts that the campaign has asked a worker for. Any session can serve one. */
final class TimeoutRequests {

  private final Semaphore open = new Semaphore(0);
  private final Set<Long> orders = ConcurrentHashMap.newKeySet();

  void add() {
    open.release();
  }

  /** Claims a request. The caller serves it, or returns it with {@link #add}. */
  boolean claim() {
    return open.tryAcquire();
  }

  /** Accepts each order once, because repeated timeouts would rightly dead-letter it. */
  boolean accept(long order) {
    return orders.add(order);
  }
}
