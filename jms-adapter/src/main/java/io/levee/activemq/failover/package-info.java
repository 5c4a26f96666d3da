/**
 * Follows the state of each {@code failover:} or XA client, and keeps its acknowledgements and
 * transactions correct over reconnects and timeouts.
 */
@Internal
package io.levee.activemq.failover;

import io.levee.store.Internal;
