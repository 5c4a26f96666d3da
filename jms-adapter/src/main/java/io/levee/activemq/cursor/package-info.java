/** Read positions of queues and durable subscriptions, and the scans of their lanes. */
@Internal
package io.levee.activemq.cursor;

import io.levee.store.Internal;
