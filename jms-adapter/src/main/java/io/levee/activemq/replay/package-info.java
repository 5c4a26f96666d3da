/**
 * Topics whose messages are kept in a log, on the broker's side: it notes what they are sent, and
 * serves consumers that ask for what was sent before.
 *
 * <p>A consumer that asks for a replay is given messages from the log only, the past ones and those
 * that come. So there is no seam between both. It knows the log by {@link
 * io.levee.activemq.replay.MessageLog} and nothing else of the store.
 */
@Internal
package io.levee.activemq.replay;

import io.levee.store.Internal;
