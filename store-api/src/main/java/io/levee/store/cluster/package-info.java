/**
 * The settings, status and administration of a replicated store. {@code
 * io.levee.leveldb.cluster.Replica} starts a node.
 */
package io.levee.store.cluster;
