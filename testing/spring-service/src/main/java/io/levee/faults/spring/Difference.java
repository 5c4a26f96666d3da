package io.levee.faults.spring;

import java.util.Optional;

/**
 * Where the starter differs from plain JPA: the rows that it must leave, and a part of its error,
 * or null for none.
 */
record Difference(String rows, String error) {

  private static final String NOTHING = "stock 1000, bookings []";
  private static final String ROLLED_BACK = NOTHING + ", saw [AFTER_ROLLBACK]";
  private static final String JOB_TIMEOUT = "The handler ran for over 1000 ms";

  static Optional<Difference> expected(String name, Control.Mode mode, Database database) {
    boolean job = mode == Control.Mode.JOB;
    boolean postgresql = database == Database.POSTGRESQL;
    return switch (name) {
      // A job that throws or rolls back has failed. Its method only joins the job's transaction.
      case "checkedException" -> when(job, NOTHING, "IOException: planned");
      case "setRollbackOnly" ->
          when(job, NOTHING + ", saw [BEFORE_COMMIT, AFTER_ROLLBACK]", "rollback-only");

      // Plain JPA drops these writes silently.
      case "afterCommitRequired" -> always("stock 998, bookings []", null);
      case "caughtSqlFailure" ->
          when(postgresql, NOTHING + ", saw [DuplicateKeyException]", "stock_pkey");

      // Plain JPA checks the timeout only at a statement, and throws other classes.
      case "timeoutAfterLastWrite", "timeoutBeforeFlush" ->
          always(NOTHING, job ? JOB_TIMEOUT : "due to a timeout");
      case "timeoutBeforeWrite" -> always(ROLLED_BACK, job ? JOB_TIMEOUT : "has timed out");
      default -> Optional.empty();
    };
  }

  private static Optional<Difference> always(String rows, String error) {
    return Optional.of(new Difference(rows, error));
  }

  private static Optional<Difference> when(boolean applies, String rows, String error) {
    return applies ? always(rows, error) : Optional.empty();
  }

  boolean matches(Outcome outcome) {
    return outcome.rows().equals(rows)
        && (error == null ? outcome.errors().isEmpty() : outcome.mentions(error));
  }
}
