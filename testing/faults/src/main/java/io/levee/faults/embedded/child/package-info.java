/**
 * A store in a child JVM, embedded or below a broker, with the writers that use it. {@link
 * io.levee.faults.embedded.child.StoreChild} is the campaign's side of that process.
 */
package io.levee.faults.embedded.child;
