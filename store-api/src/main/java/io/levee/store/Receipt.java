package io.levee.store;

import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The result of a commit: one outcome per operation, in call order.
 *
 * <p>Reads and expectations have no outcome, and {@link StoreTransaction#acknowledge(String,
 * String, List)} has one for each in-flight message. The index of a call's outcome is the value of
 * {@link StoreTransaction#size} just before the call.
 *
 * @param commitNumber the commit's number, shared by commits that were written together
 * @param outcomes the outcome of each operation
 */
public record Receipt(long commitNumber, List<Outcome> outcomes) {

  /** The status of one operation. */
  public enum Status {
    /** The operation took effect. */
    APPLIED,
    /**
     * A message with that identity was already stored. The position is that of the stored message,
     * or empty if that is a delayed job.
     */
    DUPLICATE,
    /** The operation's target does not exist, or no longer does. Nothing changed. */
    ABSENT
  }

  /**
   * The outcome of one operation.
   *
   * @param status whether it took effect
   * @param position the message's new position after an enqueue, move, dead-lettering or restore;
   *     otherwise the position that the operation was given, or empty, as for a delayed job
   */
  public record Outcome(Status status, Optional<Position> position) {
    public Outcome {
      Objects.requireNonNull(status, "status");
      Objects.requireNonNull(position, "position");
    }
  }

  public Receipt {
    outcomes = List.copyOf(outcomes);
  }

  /** Returns the number of outcomes with the status {@link Status#APPLIED}. */
  public int appliedCount() {
    int applied = 0;
    for (Outcome outcome : outcomes) {
      applied += outcome.status() == Status.APPLIED ? 1 : 0;
    }
    return applied;
  }
}
