/**
 * What the store swarm and the cluster swarm share to test an archive: faults on its disk, and an
 * oracle that restores from it.
 */
package io.levee.faults.archive;
