/** The command line of {@code scripts/cluster-campaign}, and the list of its campaigns. */
package io.levee.faults.cluster.cli;
