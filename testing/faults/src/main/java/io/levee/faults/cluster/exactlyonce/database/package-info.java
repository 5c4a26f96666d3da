/** The database of a run: a private server on loopback, and the table of bookings. */
package io.levee.faults.cluster.exactlyonce.database;
