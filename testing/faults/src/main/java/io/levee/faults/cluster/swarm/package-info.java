/** The cluster swarm: one node's disk fails while other faults hit the cluster. */
package io.levee.faults.cluster.swarm;
