/** The faults that hit a cluster under load: kills, pauses, partitions and power cuts. */
package io.levee.faults.cluster.fault;
