/** The table of fault campaigns, and the command that runs them. */
package io.levee.faults;
