/**
 * Validates transactions. One planner per feature turns the requested operations (intents) and the
 * in-memory state (the image) into changes, or refuses the transaction.
 *
 * <p>Planners do not write to the engine or modify the image. They read keys only through the view
 * that includes the pending batch.
 */
@Internal
package io.levee.leveldb.plan;

import io.levee.store.Internal;
