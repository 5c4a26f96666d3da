/**
 * Example programs that use only the public API. {@link io.levee.examples.BookOrders} runs an XA
 * transaction across a Levee queue and a database, with Narayana.
 */
package io.levee.examples;
