/** The message store of a JMS queue: how it is paged into the broker. */
@Internal
package io.levee.activemq.queue;

import io.levee.store.Internal;
