/**
 * Kills the leader of a replicated broker at each step of an XA transaction. Narayana, an H2
 * database and the JMS clients run in the campaign's process, which survives the kill.
 */
package io.levee.faults.cluster.xa;
