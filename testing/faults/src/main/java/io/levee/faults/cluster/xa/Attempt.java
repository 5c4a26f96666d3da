package io.levee.faults.cluster.xa;

import io.levee.faults.xa.Body;

/**
 * One transaction of a client.
 *
 * @param id the name that it has in Narayana's log
 * @param booking the order that it processed, with a size that identifies the attempt
 * @param usesDatabase whether it inserted the booking into the database
 * @param outcome what Narayana reported
 */
record Attempt(String id, Body booking, boolean usesDatabase, Outcome outcome) {

  enum Outcome {
    COMMITTED,
    ROLLED_BACK,
    /** A heuristic exception. */
    UNKNOWN
  }
}
