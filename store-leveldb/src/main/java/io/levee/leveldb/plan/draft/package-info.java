/**
 * The state that all planners share: the draft of one transaction, the view of the pending batch,
 * and the size limits. Nothing here depends on a planner.
 */
@Internal
package io.levee.leveldb.plan.draft;

import io.levee.store.Internal;
