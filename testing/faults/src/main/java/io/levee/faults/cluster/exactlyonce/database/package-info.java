/** The database of a run: a private server on loopback, its users and its tables. */
package io.levee.faults.cluster.exactlyonce.database;
