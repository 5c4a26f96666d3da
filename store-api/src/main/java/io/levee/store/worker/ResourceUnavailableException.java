package io.levee.store.worker;

/**
 * A transaction was rolled back because another resource, such as a database, cannot be reached.
 * Like a temporary refusal by the store, this is not a failure of the message.
 */
public final class ResourceUnavailableException extends IllegalStateException {

  private static final long serialVersionUID = 1L;

  private final boolean lasting;

  public ResourceUnavailableException(String message, Throwable cause) {
    this(message, cause, true);
  }

  /** A failure that is not {@code lasting} is also repeated during a drain. */
  public ResourceUnavailableException(String message, Throwable cause, boolean lasting) {
    super(message, cause);
    this.lasting = lasting;
  }

  boolean isLasting() {
    return lasting;
  }
}
