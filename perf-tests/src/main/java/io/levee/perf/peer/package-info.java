/**
 * The peers: stores that are called directly, and brokers that clients connect to. Each has a short
 * name, and runs with its defaults unless that name says otherwise.
 *
 * <p>This package does not depend on the kinds of work.
 */
package io.levee.perf.peer;
