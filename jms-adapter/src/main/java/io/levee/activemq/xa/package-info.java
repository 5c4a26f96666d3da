/** Prepared XA branches: two-phase commit, recovery at start, and heuristic outcomes. */
@Internal
package io.levee.activemq.xa;

import io.levee.store.Internal;
