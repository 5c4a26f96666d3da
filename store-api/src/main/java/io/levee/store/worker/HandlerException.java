package io.levee.store.worker;

/** Carries a handler's checked exception, error or interrupt through its transaction. */
public final class HandlerException extends IllegalStateException {

  private static final long serialVersionUID = 1L;

  HandlerException(String message, Throwable cause) {
    super(message, cause);
  }
}
