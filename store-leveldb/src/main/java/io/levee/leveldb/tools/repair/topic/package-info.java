/** Rebuilds log topics from salvaged records, as one step of {@code StoreRebuilder}. */
@Internal
package io.levee.leveldb.tools.repair.topic;

import io.levee.store.Internal;
