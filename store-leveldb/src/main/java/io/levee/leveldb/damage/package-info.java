/**
 * Helpers for continuing past unreadable records, shared by readers, housekeeping and the store
 * check.
 */
@Internal
package io.levee.leveldb.damage;

import io.levee.store.Internal;
