package io.levee.faults.clients.oracle;

import io.levee.faults.clients.model.Round;

/**
 * A broken condition.
 *
 * @param client a lane, or another source in the journal
 * @param subject what kind of request or message it is about
 * @param detail names the message or the error
 */
public record Finding(Round round, String client, Kind kind, String subject, String detail) {

  /** The conditions, each with its letter in the table. */
  public enum Kind {
    /** A confirmed message is nowhere. */
    LOST('L'),
    /** An XA job committed twice, or its order is still queued after its commit. */
    DOUBLED('X'),
    /** A message exists although its XA transaction did not commit in the second resource. */
    TORN('T'),
    /** A branch is still prepared at the end of the run. */
    IN_DOUBT('P'),
    /** The client stopped completing its work. */
    INCOMPLETE('I'),
    /** The same, while its orders are dispatched and no handler gets them. */
    STAYS_DISPATCHED('H'),
    /** A healthy message went to the dead-letter queue. */
    DEAD_LETTERED('D'),
    /** A valid request failed. */
    REFUSED('R'),
    /** Commits resumed too late. */
    LATE('S');

    private final char letter;

    Kind(char letter) {
      this.letter = letter;
    }

    char letter() {
      return letter;
    }

    /** Returns whether it counts whatever the control does. */
    boolean isSafety() {
      return this == LOST || this == DOUBLED || this == TORN;
    }
  }

  @Override
  public String toString() {
    return "round %d (%s, seed %d) %s %s: %s"
        .formatted(round.number(), round.event(), round.seed(), client, kind, detail);
  }
}
