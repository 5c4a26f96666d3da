package io.levee.leveldb.edit;

import io.levee.store.Destination;
import java.util.List;
import java.util.Optional;

/**
 * One change that an operator has asked for.
 *
 * @param target present exactly for a move or a correction
 * @param correction present exactly for a correction
 */
public record Operation(
    Action action, Subject subject, Optional<Destination> target, Optional<Correction> correction) {

  /** What is done, with the subjects that it fits. */
  public enum Action {
    DELETE,
    MOVE,
    /** A move with other content. */
    CORRECT,
    RUN_NOW,
    COMMIT,
    ROLLBACK,
    FORGET,
    /** Changes nothing, and finds the {@link Edit#counted} messages. */
    COUNT,
    /**
     * Changes nothing. It finds whom a move or deletion would {@linkplain Edit#disconnect}, or the
     * consumer that prevents a removal.
     */
    FIND_CONSUMERS,
    /** Deletes a broker's message even if a prepared branch holds it, when that branch ends. */
    DELETE_HELD;

    boolean onlyReads() {
      return this == COUNT || this == FIND_CONSUMERS;
    }

    private boolean fits(Subject subject) {
      return switch (this) {
        case DELETE -> !(subject instanceof Subject.Branch);
        case MOVE ->
            subject instanceof Subject.Job
                || (subject instanceof Subject.Stored stored
                    && (stored.source().kind() == Destination.Kind.TOPIC)
                        == stored.subscription().isPresent());
        case CORRECT -> subject instanceof Subject.Stored && MOVE.fits(subject);
        case RUN_NOW ->
            List.of(Subject.Job.class, Subject.Retry.class, Subject.Append.class)
                .contains(subject.getClass());
        case FIND_CONSUMERS ->
            subject instanceof Subject.Stored || subject instanceof Subject.Removal;
        case DELETE_HELD -> subject instanceof Subject.Stored;
        case COUNT -> subject instanceof Subject.Whole;
        case COMMIT, ROLLBACK, FORGET -> subject instanceof Subject.Branch;
      };
    }
  }

  /** Throws {@link IllegalArgumentException} if the parts do not fit together. */
  public Operation {
    if (!action.fits(subject)
        || target.isPresent() != (action == Action.MOVE || action == Action.CORRECT)
        || correction.isPresent() != (action == Action.CORRECT)) {
      throw new IllegalArgumentException(
          "%s does not apply to a subject of the kind %s %s a target"
              .formatted(
                  action,
                  subject.getClass().getSimpleName(),
                  target.isPresent() ? "with" : "without"));
    }
  }

  public Operation(Action action, Subject subject, Optional<Destination> target) {
    this(action, subject, target, Optional.empty());
  }

  /** This move, with other content. */
  public Operation correcting(Correction content) {
    return new Operation(Action.CORRECT, subject, target, Optional.of(content));
  }

  public static Operation of(Action action, Subject subject) {
    return new Operation(action, subject, Optional.empty());
  }

  /** A waiting retry is moved like any other message of its queue. */
  public static Operation move(Subject subject, Destination target) {
    Subject moved =
        subject instanceof Subject.Retry retry
            ? new Subject.Stored(retry.queue(), retry.position(), Optional.empty())
            : subject;
    return new Operation(Action.MOVE, moved, Optional.of(target));
  }
}
