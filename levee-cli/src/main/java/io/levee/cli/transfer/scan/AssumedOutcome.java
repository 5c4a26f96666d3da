package io.levee.cli.transfer.scan;

/** The outcome that an export assumes for in-doubt XA branches. */
public enum AssumedOutcome {
  REFUSE,
  COMMIT,
  ROLLBACK
}
