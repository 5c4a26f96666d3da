/** The files of a node: its identity, and the places of its store and Raft log. */
@Internal
package io.levee.ratis.directory;

import io.levee.store.Internal;
