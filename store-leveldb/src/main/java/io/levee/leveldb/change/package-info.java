/**
 * The data that planners work on: requested operations (intents), their validated results
 * (changes), and the small in-memory state that changes update (the image).
 *
 * <p>This package makes no decisions and does not access the engine: planners decide, and the
 * committer writes.
 */
@Internal
package io.levee.leveldb.change;

import io.levee.store.Internal;
