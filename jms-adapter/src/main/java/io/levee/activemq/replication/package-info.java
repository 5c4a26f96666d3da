/**
 * Runs the broker on a node of a replicated store: it starts when the node becomes the leader, and
 * stops when the leadership ends.
 */
@Internal
package io.levee.activemq.replication;

import io.levee.store.Internal;
