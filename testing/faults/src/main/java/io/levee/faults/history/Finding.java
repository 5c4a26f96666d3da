package io.levee.faults.history;

/** The ways in which a round can be bad. The worst comes first, and names the round's outcome. */
public enum Finding {
  /** A body or value differs from the one that was sent. */
  ALTERED,
  /** A message arrived that was never sent there, or whose transaction rolled back. */
  PHANTOM,
  /** A start or a tool changed a damaged store, so that a repair may save less. */
  DESTROYED_EVIDENCE,
  /** A confirmed message is missing, or a repair dropped one of which an intact copy exists. */
  LOST,
  /** Only a part of a transaction took effect. */
  TORN,
  /** A message was stored or consumed twice, or came back after a confirmed acknowledgement. */
  DOUBLED,
  /** A message came after a later one of its producer. */
  OUT_OF_ORDER,
  /** A delayed message or a retry came before its time. */
  EARLY,
  /** A healthy message is in a dead-letter queue. */
  DEAD_LETTERED,
  /** A message was delivered again without {@code JMSRedelivered}. */
  UNMARKED,
  /** A prepared branch or a logged decision outlasts recovery, or has a heuristic outcome. */
  IN_DOUBT,
  /** A former owner or leader confirmed a commit, or keeps running. */
  UNFENCED,
  /** A commit caused too few or too many syncs. */
  WRONG_SYNCS,
  /** The store's check finds a fault, a counter is wrong, or replicas differ. */
  INCONSISTENT,
  /** A restored store is unreadable or is not the state asked for, or a restore was refused. */
  WRONG_RESTORE,
  /** The archive has lost commits or forked, or reports a loss that no fault excuses. */
  ARCHIVE_GAP,
  /** A report, log or status leaves out a loss, a redelivery, damage or an outage. */
  UNREPORTED,
  /** Disk use stays above its bound. */
  SPACE_NOT_FREED,
  /** A process ended by itself. */
  CRASHED,
  /** An operation failed that no fault excuses. */
  FAILED,
  /** Work did not resume in time. */
  STALLED;

  /** Ends a round at once. To go on, use {@link History#report}. */
  public static final class Failure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Finding finding;

    private Failure(Finding finding, String detail, Throwable cause) {
      super(detail, cause);
      this.finding = finding;
    }

    public Finding finding() {
      return finding;
    }
  }

  /** The detail says what was expected and what happened. */
  public Failure failure(String detail) {
    return new Failure(this, detail, null);
  }

  /** As {@link #failure(String)}, with the error that showed it. */
  public Failure failure(String detail, Throwable cause) {
    return new Failure(this, detail + ": " + History.describe(cause), cause);
  }

  /** Throws unless {@code condition} holds. */
  public void unless(boolean condition, String detail) {
    if (!condition) {
      throw failure(detail);
    }
  }
}
