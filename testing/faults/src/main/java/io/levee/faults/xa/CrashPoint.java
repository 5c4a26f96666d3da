package io.levee.faults.xa;

import static io.levee.faults.xa.Moment.after;
import static io.levee.faults.xa.Moment.before;
import static io.levee.faults.xa.Moment.between;

import java.util.Optional;

/**
 * The numbered points of the protocol at which processes die. Each says where the one that works is
 * halted, whether an operator then ends what the store has in doubt, and where the one that
 * recovers is halted in its turn.
 */
enum CrashPoint {
  BEFORE_PREPARE(1, before(Step.PREPARE)),
  AFTER_PREPARE(2, after(Step.PREPARE)),
  BETWEEN_PREPARES(3, between(Step.PREPARE)),
  BEFORE_LOG_WRITE(4, before(Step.LOG_WRITE)),
  AFTER_LOG_WRITE(5, after(Step.LOG_WRITE)),
  BEFORE_COMMIT(6, before(Step.COMMIT)),
  AFTER_COMMIT(7, after(Step.COMMIT)),
  BETWEEN_COMMITS(8, between(Step.COMMIT)),
  BEFORE_LOG_REMOVAL(9, before(Step.LOG_REMOVAL)),
  AFTER_LOG_REMOVAL(10, after(Step.LOG_REMOVAL)),
  BEFORE_ROLLBACK(11, before(Step.ROLLBACK)),
  AFTER_ROLLBACK(12, after(Step.ROLLBACK)),
  BETWEEN_ROLLBACKS(13, between(Step.ROLLBACK)),
  /** Killed from outside, at any time. */
  KILLED(14, null, false, null),

  RECOVERY_BEFORE_COMMIT(15, after(Step.LOG_WRITE), before(Step.COMMIT)),
  RECOVERY_AFTER_COMMIT(16, after(Step.LOG_WRITE), after(Step.COMMIT)),
  RECOVERY_BETWEEN_COMMITS(17, after(Step.LOG_WRITE), between(Step.COMMIT)),
  RECOVERY_BEFORE_LOG_REMOVAL(18, before(Step.COMMIT), before(Step.LOG_REMOVAL)),
  RECOVERY_AFTER_LOG_REMOVAL(19, before(Step.COMMIT), after(Step.LOG_REMOVAL)),
  RECOVERY_BEFORE_ROLLBACK(20, before(Step.LOG_WRITE), before(Step.ROLLBACK)),
  RECOVERY_AFTER_ROLLBACK(21, before(Step.LOG_WRITE), after(Step.ROLLBACK)),
  RECOVERY_BETWEEN_ROLLBACKS(22, before(Step.LOG_WRITE), between(Step.ROLLBACK)),

  FORCED_COMMIT_BEFORE_FORGET(23, after(Step.LOG_WRITE), true, before(Step.FORGET)),
  FORCED_COMMIT_AFTER_FORGET(24, after(Step.LOG_WRITE), true, after(Step.FORGET)),
  FORCED_ROLLBACK_BEFORE_FORGET(25, before(Step.LOG_WRITE), true, before(Step.FORGET)),
  FORCED_ROLLBACK_AFTER_FORGET(26, before(Step.LOG_WRITE), true, after(Step.FORGET));

  private final int number;

  @SuppressWarnings("ImmutableEnumChecker") // a record of two enums
  private final Moment atWork;

  private final boolean forced;

  @SuppressWarnings("ImmutableEnumChecker")
  private final Moment inRecovery;

  CrashPoint(int number, Moment atWork) {
    this(number, atWork, false, null);
  }

  CrashPoint(int number, Moment atWork, Moment inRecovery) {
    this(number, atWork, false, inRecovery);
  }

  CrashPoint(int number, Moment atWork, boolean forced, Moment inRecovery) {
    this.number = number;
    this.atWork = atWork;
    this.forced = forced;
    this.inRecovery = inRecovery;
  }

  /** Where the process that works is halted; empty when it is killed from outside. */
  Optional<Moment> atWork() {
    return Optional.ofNullable(atWork);
  }

  /** Whether an operator ends the branches in doubt before the recovery. */
  boolean forced() {
    return forced;
  }

  /** Where the first process that recovers is halted; empty when it may finish. */
  Optional<Moment> inRecovery() {
    return Optional.ofNullable(inRecovery);
  }

  @Override
  public String toString() {
    return "%2d %s".formatted(number, name());
  }
}
