/**
 * Replays log topics to JMS consumers. A replaying consumer gets both past and new messages from
 * the log, so there is no switch to live dispatch. This package reaches the store only through
 * {@link io.levee.activemq.replay.MessageLog}.
 */
@Internal
package io.levee.activemq.replay;

import io.levee.store.Internal;
