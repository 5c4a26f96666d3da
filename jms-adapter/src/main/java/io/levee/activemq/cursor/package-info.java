/** Read positions of queues and durable subscriptions, and the priority lanes that they scan. */
@Internal
package io.levee.activemq.cursor;

import io.levee.store.Internal;
