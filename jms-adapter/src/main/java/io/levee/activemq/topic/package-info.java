/** The message store of a JMS topic and its durable subscriptions. */
@Internal
package io.levee.activemq.topic;

import io.levee.store.Internal;
