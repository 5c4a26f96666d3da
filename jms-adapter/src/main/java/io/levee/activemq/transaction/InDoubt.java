package io.levee.activemq.transaction;

/** What becomes of branches that are in doubt when the broker starts. */
public enum InDoubt {
  /** They wait for their transaction manager. */
  KEEP,
  /** They are committed, and recorded as heuristic outcomes. */
  COMMIT,
  /** They are rolled back, and recorded as heuristic outcomes. */
  ROLLBACK
}
