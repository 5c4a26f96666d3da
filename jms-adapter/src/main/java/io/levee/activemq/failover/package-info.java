/**
 * Follows the state of each {@code failover:} or XA client, and keeps its acknowledgements and
 * transactions correct over reconnects and timeouts. It also sets the timeout after which a client
 * leaves a silent leader.
 */
@Internal
package io.levee.activemq.failover;

import io.levee.store.Internal;
