/** One class per client library, set up as an application would do it. */
package io.levee.faults.clients.stack;
