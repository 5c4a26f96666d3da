/**
 * Limits the stored bytes of single destinations and of groups of them, through the broker's own
 * flow control.
 */
@Internal
package io.levee.activemq.quota;

import io.levee.store.Internal;
