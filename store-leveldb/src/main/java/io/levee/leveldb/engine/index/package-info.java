/**
 * The sorted index behind the commit log: its interface, the LevelDB binding, and the validation
 * that LevelDB 1.13 needs before it may open its files.
 *
 * <p>This package does not know what keys and values mean.
 */
@Internal
package io.levee.leveldb.engine.index;

import io.levee.store.Internal;
