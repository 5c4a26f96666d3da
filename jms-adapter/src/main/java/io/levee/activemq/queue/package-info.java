/**
 * A queue's messages in the broker: which of them are in memory, and which consumer gets which.
 * Only this package takes a queue's locks. Start at {@link io.levee.activemq.queue.LeveeQueue}.
 */
@Internal
package io.levee.activemq.queue;

import io.levee.store.Internal;
