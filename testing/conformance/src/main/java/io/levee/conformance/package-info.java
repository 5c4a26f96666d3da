/**
 * Runs test classes of ActiveMQ as they were published, on KahaDB and on Levee, and writes down how
 * they compare. Owns the list of classes and their processes; how a broker gets the store is the
 * business of {@code .agent}.
 */
package io.levee.conformance;
