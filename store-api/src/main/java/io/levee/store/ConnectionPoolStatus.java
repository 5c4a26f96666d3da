package io.levee.store;

/**
 * The use of a transaction manager's connections to one database.
 *
 * @param limit the maximum number of connections, including the one for recovery
 * @param open the pooled connections, borrowed or idle
 * @param active the connections that are borrowed, or reserved by a transaction
 * @param waiting the threads that wait for a connection
 * @param timeouts how many threads have got no connection because of the limit, since the start
 */
public record ConnectionPoolStatus(int limit, int open, int active, int waiting, long timeouts) {}
