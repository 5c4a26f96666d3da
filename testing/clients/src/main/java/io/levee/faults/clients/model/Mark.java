package io.levee.faults.clients.model;

import io.levee.faults.history.Event;
import io.levee.faults.history.History;

/**
 * What the matrix records about progress, beside the transactions. A mark is the first word of a
 * {@link Event#STEP}, whose subject is a {@link Payload} or else the number of a trial.
 */
public enum Mark {
  /** A handler has done the work for this result. Unless the result arrives, that was in vain. */
  HANDLED,
  /** The second resource has committed the row of this message. */
  BOOKED,
  /** The campaign has consumed this message from its destination. */
  COLLECTED,
  DEAD_LETTERED,
  /** A valid request has failed. */
  REFUSED,
  /** The lane has sent its last message of the trial. */
  IDLE,
  /** A stack without a failover of its own has lost a connection. */
  DISCONNECTED,
  EVENT_BEGINS,
  BROKER_BACK,
  /** The lane has stalled. The detail is the number of its dispatched orders. */
  GAVE_UP,
  /** A branch is still prepared at the end of the series. */
  IN_DOUBT;

  /** {@code client} is a lane, or the campaign. */
  public void write(History history, Object client, Object subject, Object detail) {
    history.write(client.toString(), subject.toString(), Event.STEP, this + " " + detail);
  }
}
