package io.levee.faults.cluster.exactlyonce;

import io.levee.faults.cluster.exactlyonce.worker.Manager;

/** A fault of a round. */
sealed interface Fault {

  /** Returns the time from the start of the round. */
  int atMillis();

  /** SIGKILL of the active broker, which restarts at once. */
  record BrokerKill(int atMillis) implements Fault {}

  /** SIGKILL of a worker with its transaction manager. It restarts at once and recovers. */
  record ManagerKill(int atMillis, Manager manager) implements Fault {}

  /** One of a worker's next transactions outlasts its timeout. */
  record Timeout(int atMillis, Manager manager) implements Fault {}
}
