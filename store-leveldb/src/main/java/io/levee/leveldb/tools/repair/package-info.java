/**
 * Builds a consistent store from the surviving records of a damaged one, and reports the losses.
 *
 * <p>Any record may be missing or unreadable. Inside the uncertain key ranges, it may also be an
 * older version, or one that had been deleted. Messages, items and consumer positions are copied;
 * counters, fences and indexes are derived from them. A readable message is dropped only if other
 * records prove that it had been removed. Memory use does not grow with the number of messages.
 */
@Internal
package io.levee.leveldb.tools.repair;

import io.levee.store.Internal;
