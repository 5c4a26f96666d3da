/**
 * The stores of queues and JMS topics, and their cursors. Start at {@code SendPath} to follow a
 * send, at {@code AckPath} for an acknowledgement, and at {@code QueueStoreAdapter} or {@code
 * TopicStoreAdapter} for a read.
 */
@Internal
package io.levee.activemq.destination;

import io.levee.store.Internal;
