/** The stacks, events and messages of the client matrix, as all its processes name them. */
package io.levee.faults.clients.model;
