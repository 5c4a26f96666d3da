/** The file in which all processes of a run record their operations, faults and findings. */
package io.levee.faults.history;
