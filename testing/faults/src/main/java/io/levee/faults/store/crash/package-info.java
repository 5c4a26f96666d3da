/** The campaigns {@code kill} and {@code power-cut}. */
package io.levee.faults.store.crash;
