package io.levee.faults;

/** The store failed a round. */
final class BadRoundException extends Exception {

  private static final long serialVersionUID = 1L;

  private final String outcome;

  /** The {@code outcome} is in upper case, which sets it apart in the summary. */
  BadRoundException(String outcome, String detail) {
    super(detail);
    this.outcome = outcome;
  }

  /** The same failure with {@code context} in front of its message. */
  BadRoundException(String context, BadRoundException cause) {
    super(context + cause.getMessage(), cause);
    this.outcome = cause.outcome;
  }

  String outcome() {
    return outcome;
  }
}
