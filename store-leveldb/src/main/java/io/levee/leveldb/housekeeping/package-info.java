/**
 * Background work that reclaims space: erasing purged data, retention and key compaction of log
 * topics, and LevelDB compaction. {@code Housekeeper} runs each chore at an interval.
 */
@Internal
package io.levee.leveldb.housekeeping;

import io.levee.store.Internal;
