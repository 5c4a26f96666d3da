/**
 * Keeps acknowledgements and transactions correct when a {@code failover:} client reconnects and
 * replays its state.
 */
@Internal
package io.levee.activemq.failover;

import io.levee.store.Internal;
