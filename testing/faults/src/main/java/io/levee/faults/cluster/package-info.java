/**
 * Fault campaigns against replicated brokers. {@code scripts/campaign} runs them.
 *
 * <p>A {@code TestCluster} runs each broker in a child process. The parent process injects the
 * faults, runs the JMS clients and holds the oracle.
 */
package io.levee.faults.cluster;
