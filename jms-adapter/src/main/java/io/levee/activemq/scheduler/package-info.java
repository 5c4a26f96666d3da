/**
 * Scheduled messages: the jobs of ActiveMQ's scheduler as items of a collection, and the thread
 * that fires them.
 *
 * <p>Owns when a job is due, and that it is delivered once. Must not know what a message is: who
 * stores one asks {@link io.levee.activemq.scheduler.FiredJob} whether it is that of a job.
 */
@Internal
package io.levee.activemq.scheduler;

import io.levee.store.Internal;
