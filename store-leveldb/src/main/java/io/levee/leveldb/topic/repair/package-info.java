/** Rebuilds log topics from salvaged records, as one step of {@code io.levee.leveldb.repair}. */
@Internal
package io.levee.leveldb.topic.repair;

import io.levee.store.Internal;
