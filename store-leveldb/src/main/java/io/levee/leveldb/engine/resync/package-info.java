/**
 * Finds the intact parts of damaged bytes: reads past bad sectors, corrects a single wrong byte,
 * and resynchronizes inside a batch. Shared by the salvage readers of the log and the index.
 */
@Internal
package io.levee.leveldb.engine.resync;

import io.levee.store.Internal;
