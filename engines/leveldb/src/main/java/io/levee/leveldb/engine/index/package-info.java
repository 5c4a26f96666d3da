/**
 * The sorted index behind the commit log: its interface, its native and its read-only
 * implementation, and the validation that LevelDB 1.13 needs before it may open its files.
 *
 * <p>This package does not know what keys and values mean. {@code format} parses the files, and
 * {@code jni} loads the native library.
 */
@Internal
package io.levee.leveldb.engine.index;

import io.levee.store.Internal;
