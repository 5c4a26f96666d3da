/** The campaign that kills a broker or the {@code levee} command during online edits. */
package io.levee.faults.cluster.edit;
