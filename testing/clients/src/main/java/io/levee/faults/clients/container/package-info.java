/**
 * The parts of an application server that a resource adapter needs: threads, message endpoints and
 * a connection pool. They make the calls of the Jakarta Connectors contract, with no extra care.
 */
package io.levee.faults.clients.container;
