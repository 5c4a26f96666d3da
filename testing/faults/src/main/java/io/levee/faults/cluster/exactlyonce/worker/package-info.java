/**
 * The application under test: a process with a transaction manager and JMS sessions. It never
 * reconnects and never checks for duplicates, so that it hides no fault.
 */
package io.levee.faults.cluster.exactlyonce.worker;
