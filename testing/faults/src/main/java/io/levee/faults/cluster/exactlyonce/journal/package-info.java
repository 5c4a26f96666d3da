/** The file in which all processes of a run record their faults, XA calls and outcomes. */
package io.levee.faults.cluster.exactlyonce.journal;
