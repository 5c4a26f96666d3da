/** The checks that any workload can use, because they read only the history or a closed store. */
package io.levee.faults.check;
