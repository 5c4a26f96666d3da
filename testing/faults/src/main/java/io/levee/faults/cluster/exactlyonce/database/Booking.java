package io.levee.faults.cluster.exactlyonce.database;

/**
 * A row or an invoice.
 *
 * @param order the number of the order
 * @param transaction the transaction that wrote it, by its name in the journal
 */
public record Booking(long order, String transaction) {}
