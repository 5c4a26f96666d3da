/** The message store of a JMS queue, including concurrent store and dispatch. */
@Internal
package io.levee.activemq.queue;

import io.levee.store.Internal;
