/**
 * Stores the messages of log topics ({@code StoredTopicLog}), and replays them to JMS consumers
 * ({@code ConsumerReplay}). A replaying consumer gets both past and new messages from the log, so
 * there is no switch to live dispatch.
 */
@Internal
package io.levee.activemq.logtopic;

import io.levee.store.Internal;
