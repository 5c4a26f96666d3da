/**
 * Work queues for a Spring Boot service, which commit together with its database. {@link
 * io.levee.spring.store.QueueTemplate} enqueues a job, and a {@link
 * io.levee.spring.store.QueueListener} method runs it.
 */
package io.levee.spring.store;
