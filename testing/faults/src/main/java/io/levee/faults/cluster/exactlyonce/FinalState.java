package io.levee.faults.cluster.exactlyonce;

import io.levee.faults.cluster.exactlyonce.database.Booking;
import java.util.List;
import java.util.Set;

/**
 * What the broker, the database and the transaction logs hold at the end of a run.
 *
 * @param confirmed orders 1 to this number were confirmed to the producer
 * @param unconsumed the orders that are still in their queue
 * @param inDoubt describes each prepared branch and each record in a transaction log
 */
record FinalState(
    long confirmed,
    List<Long> unconsumed,
    List<Booking> rows,
    List<Booking> invoices,
    List<DeadLetter> deadLetters,
    Set<String> inDoubt) {

  /** An order or an invoice in the dead-letter queue. */
  record DeadLetter(long order, String cause) {}
}
