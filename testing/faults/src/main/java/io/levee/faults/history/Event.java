package io.levee.faults.history;

/** The kind of a history entry. */
public enum Event {
  /** A fault was injected, or a round began. */
  FAULT,
  /** A step that the general checks ignore, such as an XA call. */
  STEP,
  /** The subject is a queue, and the detail one of its {@link Rule}s. */
  RULE,
  /** The subject is a {@link Finding}. */
  FINDING,
  /** The transaction is about to send the {@link Item}s in the detail. */
  SEND,
  /** The transaction has received the items in the detail, and is about to acknowledge them. */
  RECEIVE,
  /** The transaction is about to commit. {@code check.Prefix} defines the detail. */
  WRITE,
  /** The subject is a read of a whole store, and the detail a part of what it has found. */
  FOUND,
  /** The client was told that the transaction committed. */
  COMMITTED,
  /** The client was told that the transaction rolled back. */
  ROLLED_BACK,
  /** The commit failed with an error that leaves the outcome open. */
  UNKNOWN
}
