/**
 * Reads the files that only storage format 1 has, log mirrors and value files, and converts them.
 *
 * <p>Nothing here writes format 1.
 */
@Internal
package io.levee.leveldb.engine.migration;

import io.levee.store.Internal;
