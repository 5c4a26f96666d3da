/**
 * The topology of one store in a child JVM, with its workload and its faults. The oracle of damage
 * and repair parses the store's files with its own code.
 */
package io.levee.faults.embedded;
