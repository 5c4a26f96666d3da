/** The checks that any workload can use, because they read only the history. */
package io.levee.faults.check;
