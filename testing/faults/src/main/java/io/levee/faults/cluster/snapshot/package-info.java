/** Interrupts the installation of a snapshot that holds a large backlog. */
package io.levee.faults.cluster.snapshot;
