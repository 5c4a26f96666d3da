/**
 * Background work that reclaims space: erasing purged data, and compacting the index. {@code
 * Housekeeper} runs each chore at an interval, including those of other packages.
 */
@Internal
package io.levee.leveldb.housekeeping;

import io.levee.store.Internal;
