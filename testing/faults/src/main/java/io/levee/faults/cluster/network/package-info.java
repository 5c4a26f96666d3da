/** Kills the leaders of two replicated groups that ActiveMQ's network of brokers joins. */
package io.levee.faults.cluster.network;
