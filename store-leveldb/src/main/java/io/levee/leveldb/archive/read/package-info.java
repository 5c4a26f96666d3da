/** Verifies an archive, finds a state in it and replays it. */
@Internal
package io.levee.leveldb.archive.read;

import io.levee.store.Internal;
