/** Background work on log topics: time retention, erasing and compaction by key. */
@Internal
package io.levee.leveldb.topic.housekeeping;

import io.levee.store.Internal;
