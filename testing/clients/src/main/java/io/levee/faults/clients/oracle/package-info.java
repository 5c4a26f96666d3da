/** Judges the history of a series, and compares Levee with the control. It uses no broker. */
package io.levee.faults.clients.oracle;
