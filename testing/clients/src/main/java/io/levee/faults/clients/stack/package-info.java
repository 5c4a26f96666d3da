/** One class per client library, set up as its users would do it, and their common handler. */
package io.levee.faults.clients.stack;
