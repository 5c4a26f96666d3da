/**
 * Finds expired messages of queues and JMS topics and removes or dead-letters them. Retention of
 * log topics is in {@code housekeeping}.
 */
@Internal
package io.levee.leveldb.expiry;

import io.levee.store.Internal;
