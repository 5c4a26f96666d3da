package io.levee.faults.clients.oracle;

import io.levee.faults.clients.model.Disruption;
import io.levee.faults.history.Finding;

/**
 * A broken condition on either store. It becomes a {@link Finding} if it counts against Levee.
 *
 * @param client a lane, or the campaign
 * @param subject what kind of request or message it is about
 * @param detail names the message or the error
 */
public record Problem(
    int trial, Disruption event, String client, Kind kind, String subject, String detail) {

  /** The conditions, each with its letter in the table. */
  public enum Kind {
    /** A confirmed message is nowhere. */
    LOST('L', Finding.LOST),
    /** An XA job committed twice, or its order is still queued after its commit. */
    DOUBLED('X', Finding.DOUBLED),
    /** An XA transaction took effect in only one resource, or although it rolled back. */
    TORN('T', Finding.TORN),
    /** A branch is still prepared at the end of the series. */
    IN_DOUBT('P', Finding.IN_DOUBT),
    /** The client stopped completing its work. */
    INCOMPLETE('I', Finding.STALLED),
    /** The same, while its orders are dispatched and no handler gets them. */
    STAYS_DISPATCHED('H', Finding.STALLED),
    /** A healthy message went to the dead-letter queue. */
    DEAD_LETTERED('D', Finding.DEAD_LETTERED),
    /** A valid request failed. */
    REFUSED('R', Finding.FAILED),
    /** Commits resumed too late. */
    LATE('S', Finding.STALLED);

    final char letter;
    private final Finding finding;

    Kind(char letter, Finding finding) {
      this.letter = letter;
      this.finding = finding;
    }

    public Finding finding() {
      return finding;
    }

    /** Returns whether it counts whatever the control does. */
    public boolean isSafety() {
      return this == LOST || this == DOUBLED || this == TORN;
    }
  }

  /** Returns whether this is in the same cell as {@code other}, and at least as bad. */
  boolean excuses(Problem other) {
    boolean stalled = kind == Kind.INCOMPLETE || kind == Kind.STAYS_DISPATCHED;
    boolean asBad =
        switch (other.kind) {
          // A control that dead-letters some messages but keeps working excuses no stall.
          case INCOMPLETE, STAYS_DISPATCHED -> stalled;
          case DEAD_LETTERED, LATE -> stalled || kind == other.kind;
          default -> kind == other.kind && subject.equals(other.subject);
        };
    return asBad && client.equals(other.client) && event == other.event;
  }

  @Override
  public String toString() {
    return "trial %d (%s) %s %s: %s".formatted(trial, event, client, kind, detail);
  }
}
