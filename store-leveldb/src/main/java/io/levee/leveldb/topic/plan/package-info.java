/**
 * The planners of log topics: appends, named readers, consumer groups, delayed messages, size
 * limits and compaction. They follow the rules of {@code io.levee.leveldb.plan}, which calls them.
 */
@Internal
package io.levee.leveldb.topic.plan;

import io.levee.store.Internal;
