/** The campaigns {@code worker-kill} and {@code job-kill}, on work queues. */
package io.levee.faults.store.worker;
