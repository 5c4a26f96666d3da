package io.levee.faults.cluster.exactlyonce.journal;

/** The kind of a journal entry. */
public enum Event {
  /** The campaign injected a fault or began a round. */
  FAULT,
  /** A step that only a person reads, such as an XA call. */
  STEP,
  /** The transaction received the order whose number is the entry's detail. */
  RECEIVED,
  /** The work outlasted the transaction's timeout, and now continues. */
  TIMED_OUT,
  /** The application was told that the transaction committed. */
  COMMITTED,
  /** The application was told that the transaction rolled back. */
  ROLLED_BACK,
  /** The commit failed with an exception that leaves the outcome open. */
  UNKNOWN
}
