/** The names and formats of an archive's files, and the timelines that they form. */
@Internal
package io.levee.leveldb.archive.files;

import io.levee.store.Internal;
