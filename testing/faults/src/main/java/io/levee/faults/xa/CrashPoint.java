package io.levee.faults.xa;

import static io.levee.faults.xa.Moment.after;
import static io.levee.faults.xa.Moment.before;
import static io.levee.faults.xa.Moment.between;

import io.levee.faults.harness.Fault;
import io.levee.faults.harness.Round;
import io.levee.faults.xa.Moment.Step;
import java.util.Optional;

/**
 * Where the process that works is halted, whether an operator then ends what the store has in
 * doubt, and where the first process that recovers is halted.
 */
enum CrashPoint implements Fault<Object> {
  BEFORE_PREPARE(before(Step.PREPARE)),
  AFTER_PREPARE(after(Step.PREPARE)),
  BETWEEN_PREPARES(between(Step.PREPARE)),
  BEFORE_LOG_WRITE(before(Step.LOG_WRITE)),
  AFTER_LOG_WRITE(after(Step.LOG_WRITE)),
  BEFORE_COMMIT(before(Step.COMMIT)),
  AFTER_COMMIT(after(Step.COMMIT)),
  BETWEEN_COMMITS(between(Step.COMMIT)),
  BEFORE_LOG_REMOVAL(before(Step.LOG_REMOVAL)),
  AFTER_LOG_REMOVAL(after(Step.LOG_REMOVAL)),
  BEFORE_ROLLBACK(before(Step.ROLLBACK)),
  AFTER_ROLLBACK(after(Step.ROLLBACK)),
  BETWEEN_ROLLBACKS(between(Step.ROLLBACK)),
  /** Killed from outside, at any time. */
  KILLED(null),

  RECOVERY_BEFORE_COMMIT(after(Step.LOG_WRITE), before(Step.COMMIT)),
  RECOVERY_AFTER_COMMIT(after(Step.LOG_WRITE), after(Step.COMMIT)),
  RECOVERY_BETWEEN_COMMITS(after(Step.LOG_WRITE), between(Step.COMMIT)),
  RECOVERY_BEFORE_LOG_REMOVAL(before(Step.COMMIT), before(Step.LOG_REMOVAL)),
  RECOVERY_AFTER_LOG_REMOVAL(before(Step.COMMIT), after(Step.LOG_REMOVAL)),
  RECOVERY_BEFORE_ROLLBACK(before(Step.LOG_WRITE), before(Step.ROLLBACK)),
  RECOVERY_AFTER_ROLLBACK(before(Step.LOG_WRITE), after(Step.ROLLBACK)),
  RECOVERY_BETWEEN_ROLLBACKS(before(Step.LOG_WRITE), between(Step.ROLLBACK)),

  FORCED_COMMIT_BEFORE_FORGET(after(Step.LOG_WRITE), true, before(Step.FORGET)),
  FORCED_COMMIT_AFTER_FORGET(after(Step.LOG_WRITE), true, after(Step.FORGET)),
  FORCED_ROLLBACK_BEFORE_FORGET(before(Step.LOG_WRITE), true, before(Step.FORGET)),
  FORCED_ROLLBACK_AFTER_FORGET(before(Step.LOG_WRITE), true, after(Step.FORGET));

  @SuppressWarnings("ImmutableEnumChecker") // a record of two enums
  private final Moment atWork;

  private final boolean forced;

  @SuppressWarnings("ImmutableEnumChecker")
  private final Moment inRecovery;

  CrashPoint(Moment atWork) {
    this(atWork, false, null);
  }

  CrashPoint(Moment atWork, Moment inRecovery) {
    this(atWork, false, inRecovery);
  }

  CrashPoint(Moment atWork, boolean forced, Moment inRecovery) {
    this.atWork = atWork;
    this.forced = forced;
    this.inRecovery = inRecovery;
  }

  /** Where the process that works is halted; empty when it is killed from outside. */
  Optional<Moment> atWork() {
    return Optional.ofNullable(atWork);
  }

  /** Whether an operator ends the branches in doubt before the recovery. */
  boolean isForced() {
    return forced;
  }

  /** Where the first process that recovers is halted; empty when it may finish. */
  Optional<Moment> inRecovery() {
    return Optional.ofNullable(inRecovery);
  }

  @Override
  public Heal inject(Round<?> round) throws Exception {
    round.run().workload(HaltedOrders.class).crashAt(this);
    return Heal.NONE;
  }
}
