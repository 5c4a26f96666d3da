package io.levee.store.worker;

/** Carries the checked exception, error or interrupt that failed an attempt. */
public final class HandlerException extends IllegalStateException {

  private static final long serialVersionUID = 1L;

  public HandlerException(String message, Throwable cause) {
    super(message, cause);
  }
}
