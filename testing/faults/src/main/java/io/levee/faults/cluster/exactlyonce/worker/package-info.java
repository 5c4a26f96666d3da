/** The recovery helper of the client matrix. */
package io.levee.faults.cluster.exactlyonce.worker;
