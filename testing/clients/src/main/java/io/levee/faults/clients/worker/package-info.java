/** The process that runs client stacks, and sends their messages. */
package io.levee.faults.clients.worker;
