/** The campaigns {@code io-error} and {@code disk-full}. */
package io.levee.faults.store.disk;
