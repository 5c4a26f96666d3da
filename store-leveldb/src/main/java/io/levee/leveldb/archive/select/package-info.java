/**
 * Makes a temporary store of the messages that arrived or left during a range of an archive's
 * commits. Start at {@link io.levee.leveldb.archive.select.SelectedMessages}.
 */
@Internal
package io.levee.leveldb.archive.select;

import io.levee.store.Internal;
