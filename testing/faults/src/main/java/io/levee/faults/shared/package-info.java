/**
 * Takeovers and send rates on NFS and SMB. {@link io.levee.faults.shared.Lab} boots a virtual
 * machine for each series, and the topologies and faults run inside it.
 */
package io.levee.faults.shared;
