package io.levee.faults.clients.stack;

/** A send has no known outcome, because its connection broke. The stack has reported that. */
public final class ConnectionLostException extends Exception {

  private static final long serialVersionUID = 1L;

  ConnectionLostException(Throwable cause) {
    super(cause);
  }
}
