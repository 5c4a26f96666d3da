package io.levee.faults.cluster;

/** The cluster broke a guarantee, or made no progress. */
public final class CampaignFailure extends RuntimeException {

  private static final long serialVersionUID = 1L;

  /** The message says what was expected and what happened. */
  public CampaignFailure(String message) {
    super(message);
  }

  /** As {@link #CampaignFailure(String)}, with the error that showed it. */
  public CampaignFailure(String message, Throwable cause) {
    super(message, cause);
  }
}
