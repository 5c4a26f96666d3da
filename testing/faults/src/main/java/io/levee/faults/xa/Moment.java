package io.levee.faults.xa;

import io.levee.faults.harness.Fault;

/** A moment of a distributed transaction at which a fault can strike. */
record Moment(When when, Step step) {

  enum When {
    BEFORE,
    /** The client writes the request, and the broker never reads it. */
    LOST,
    /** The broker has replicated the request and replied, and the client never reads the reply. */
    UNANSWERED,
    AFTER,
    /** One of the two resources has done the step, and the other has not been asked. */
    BETWEEN
  }

  enum Step {
    /** The first receive or send of the branch. */
    FIRST_OPERATION,
    /** The send and the insert. */
    WORK,
    END,
    PREPARE,
    /** The transaction manager logs its decision to commit. */
    LOG_WRITE,
    COMMIT,
    ONE_PHASE_COMMIT,
    ROLLBACK,
    FORGET,
    LOG_REMOVAL,
    RECOVER
  }

  static Moment before(Step step) {
    return new Moment(When.BEFORE, step);
  }

  static Moment after(Step step) {
    return new Moment(When.AFTER, step);
  }

  static Moment between(Step step) {
    return new Moment(When.BETWEEN, step);
  }

  @Override
  public String toString() {
    return Fault.label(when + "-" + step);
  }
}
