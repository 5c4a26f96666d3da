/** Judges the journal of a run, and compares Levee with the control. It uses no broker. */
package io.levee.faults.clients.oracle;
