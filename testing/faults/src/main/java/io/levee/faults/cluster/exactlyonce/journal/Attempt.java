package io.levee.faults.cluster.exactlyonce.journal;

import java.util.Optional;

/**
 * A transaction that received an order.
 *
 * @param transaction its name in the journal
 * @param session the session that ran it
 * @param order the order's number
 * @param timedOut whether its work outlasted its timeout
 * @param outcome what the application was told; empty while it runs, or if its process was killed
 */
public record Attempt(
    String transaction, String session, long order, boolean timedOut, Optional<Event> outcome) {

  /** Returns whether the application was told {@code event}. */
  public boolean endedAs(Event event) {
    return outcome.equals(Optional.of(event));
  }

  Attempt withTimeout() {
    return new Attempt(transaction, session, order, true, outcome);
  }

  Attempt withOutcome(Event event) {
    return new Attempt(transaction, session, order, timedOut, Optional.of(event));
  }
}
