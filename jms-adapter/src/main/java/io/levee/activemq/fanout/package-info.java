/**
 * Sends a message to all of its destinations or to none. Virtual topics, composite destinations and
 * mirrored queues make such copies. Scheduled messages are delivered in the same way.
 */
@Internal
package io.levee.activemq.fanout;

import io.levee.store.Internal;
