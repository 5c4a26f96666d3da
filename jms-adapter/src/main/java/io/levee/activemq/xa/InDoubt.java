package io.levee.activemq.xa;

/** What becomes of branches that are in doubt when the broker starts. */
public enum InDoubt {
  /** They wait for their transaction manager. */
  KEEP,
  /** They are committed, and remembered as forced. */
  COMMIT,
  /** They are rolled back, and remembered as forced. */
  ROLLBACK
}
