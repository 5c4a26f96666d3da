/**
 * Opens, reopens and closes the store with the broker, and tells the broker when the store fails.
 * On a node of a cluster, the broker starts when the node becomes the leader, and stops when the
 * leadership ends.
 */
@Internal
package io.levee.activemq.lifecycle;

import io.levee.store.Internal;
