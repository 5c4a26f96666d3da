package io.levee.store.worker;

/**
 * A transaction was rolled back because another resource, such as a database, cannot be reached.
 * Like a temporary refusal by the store, this is not a failure of the message.
 */
public final class ResourceUnavailableException extends IllegalStateException {

  private static final long serialVersionUID = 1L;

  public ResourceUnavailableException(String message, Throwable cause) {
    super(message, cause);
  }
}
