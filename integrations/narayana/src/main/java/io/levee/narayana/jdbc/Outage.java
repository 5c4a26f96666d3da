package io.levee.narayana.jdbc;

/**
 * A reason to blame a database for a failed transaction.
 *
 * @param cause may be null
 * @param certain false if the transaction's own work could have had the same effect, as with a
 *     statement that makes the server close the connection
 */
public record Outage(String message, Throwable cause, boolean certain) {}
