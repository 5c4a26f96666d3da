/**
 * Stores the messages of log topics, including the staging of large transactions. It implements
 * {@link io.levee.activemq.replay.MessageLog} for the broker-side code in {@code replay}.
 */
@Internal
package io.levee.activemq.logtopic;

import io.levee.store.Internal;
