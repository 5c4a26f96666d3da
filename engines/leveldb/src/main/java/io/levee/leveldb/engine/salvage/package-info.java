/**
 * Reads what is readable in a damaged store, without changing it and without the native library.
 *
 * <p>It does not know what the keys and values mean.
 */
@Internal
package io.levee.leveldb.engine.salvage;

import io.levee.store.Internal;
