package io.levee.faults.cluster.xa;

/** A moment in a client's dialogue with the broker. */
record Moment(Call call, Timing timing) {

  /** What the client does. */
  enum Call {
    /** The first receive or send of the branch. */
    FIRST_OPERATION,
    /** All receives and sends, and the insert into the database. */
    WORK,
    END,
    PREPARE,
    /** Narayana logs its decision to commit. */
    DECISION,
    COMMIT,
    ONE_PHASE_COMMIT,
    ROLLBACK,
    RECOVER
  }

  enum Timing {
    /** The client writes the request, and the broker never reads it. */
    LOST,
    /** The broker has replicated the request and replied, and the client never reads the reply. */
    UNANSWERED,
    /** The call has returned. The client continues when there is a new leader. */
    AFTER
  }
}
