/**
 * Limits the copies of stored messages that the broker keeps in memory, so that the disk limits a
 * backlog and not the heap.
 */
@Internal
package io.levee.activemq.memory;

import io.levee.store.Internal;
