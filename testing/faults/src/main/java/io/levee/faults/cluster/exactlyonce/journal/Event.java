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
  UNKNOWN,

  // Only the client matrix writes the events below. Their transaction field names a message,
  // or else a round.

  /** The broker confirmed a send. */
  SENT,
  /** A request failed although the connection was not lost. */
  REFUSED,
  /** A client that has to reconnect by itself lost its connection. */
  DISCONNECTED,
  /** A handler finished its work, or failed to send its result. */
  HANDLED,
  /** A client has sent the last message of the round. */
  IDLE,
  /** The round's fault is over, and a broker accepts clients. */
  BROKER_BACK,
  /** The campaign consumed a message from its destination. */
  ARRIVED,
  /** The campaign consumed a message from the dead-letter queue. */
  DEAD_LETTERED,
  /** The campaign stopped waiting for a client. The detail counts its dispatched messages. */
  GAVE_UP,
  /** An order was still in its queue at the end of the run. */
  LEFT,
  /** A branch was still prepared at the end of the run. */
  IN_DOUBT
}
