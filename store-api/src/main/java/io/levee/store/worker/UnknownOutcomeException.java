package io.levee.store.worker;

/** A transaction may have committed in part, so its message must not be delivered again. */
public final class UnknownOutcomeException extends IllegalStateException {

  private static final long serialVersionUID = 1L;

  public UnknownOutcomeException(String message, Throwable cause) {
    super(message, cause);
  }
}
