/** The process that runs client stacks, and the application that is the same on all of them. */
package io.levee.faults.clients.worker;
