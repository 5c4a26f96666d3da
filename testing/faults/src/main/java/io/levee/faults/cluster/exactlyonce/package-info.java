/** The topologies of the client matrix. */
package io.levee.faults.cluster.exactlyonce;
