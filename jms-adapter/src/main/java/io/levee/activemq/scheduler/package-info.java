/**
 * Stores the jobs of ActiveMQ's scheduler in a collection, and fires each once when it is due. This
 * package knows nothing about messages: the code that stores one asks {@link
 * io.levee.activemq.scheduler.FiredJob} whether a job sent it.
 */
@Internal
package io.levee.activemq.scheduler;

import io.levee.store.Internal;
