/** The entries of the Raft log, and the store that they are applied to. */
@Internal
package io.levee.ratis.log;

import io.levee.store.Internal;
