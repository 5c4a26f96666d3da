package io.levee.faults.clients.model;

import java.util.Locale;

/** The events: the columns of the matrix. */
public enum Disruption {
  /** The sockets of all clients are reset. */
  DROP,
  /** SIGTERM and a new start. */
  RESTART,
  /** SIGKILL and a new start. */
  KILL,
  /** Queues and subscriptions are deleted while the clients send to them. */
  DELETE,
  /** Another broker takes over: after SIGKILL in even rounds, and SIGTERM in odd ones. */
  LEADER;

  /** Returns whether clients lose their connections, which excuses a rollback. */
  public boolean interrupts() {
    return this != DELETE;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
