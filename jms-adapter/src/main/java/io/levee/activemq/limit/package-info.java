/**
 * Enforces the size, heap and disk limits, and reports a refused send, acknowledgement or
 * transaction to its client.
 */
@Internal
package io.levee.activemq.limit;

import io.levee.store.Internal;
