/**
 * The commit log: segment files, their record format, appending, replay, and reading values back.
 *
 * <p>This package knows nothing about the index. {@code docs/internals/storage-format.md} describes
 * the bytes.
 */
@Internal
package io.levee.leveldb.engine.log;

import io.levee.store.Internal;
