/** The lock on a broker's directory, which ActiveMQ's own {@code SharedFileLocker} respects. */
@Internal
package io.levee.activemq.lock;

import io.levee.store.Internal;
