package io.levee.faults.store;

/** The store failed a round. */
public final class BadRoundException extends Exception {

  private static final long serialVersionUID = 1L;

  private final String outcome;

  /** The {@code outcome} is in upper case, which sets it apart in the summary. */
  public BadRoundException(String outcome, String detail) {
    super(detail);
    this.outcome = outcome;
  }

  /** The same failure with {@code context} in front of its message. */
  public BadRoundException(String context, BadRoundException cause) {
    super(context + cause.getMessage(), cause);
    this.outcome = cause.outcome;
  }

  /** Returns the name under which the summary counts the round. */
  public String outcome() {
    return outcome;
  }
}
