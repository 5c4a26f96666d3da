package io.levee.system;

/** The cluster broke a guarantee, or made no progress. */
public final class ClusterFailure extends RuntimeException {

  private static final long serialVersionUID = 1L;

  /** The message says what was expected and what happened. */
  public ClusterFailure(String message) {
    super(message);
  }

  /** As {@link #ClusterFailure(String)}, with the error that showed it. */
  public ClusterFailure(String message, Throwable cause) {
    super(message, cause);
  }
}
