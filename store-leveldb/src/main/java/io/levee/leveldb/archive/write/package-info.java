/**
 * Keeps the archive of a running store up to date. Start reading at {@link
 * io.levee.leveldb.archive.write.Archiver}.
 */
@Internal
package io.levee.leveldb.archive.write;

import io.levee.store.Internal;
