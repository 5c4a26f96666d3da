/**
 * Finds the intact parts of damaged bytes: reads past bad sectors and resynchronizes inside a
 * batch. Shared by the salvage readers of the log and the index.
 *
 * <p>No byte is ever corrected. All checksums of a store are CRC-32C, which is linear, so a wrong
 * correction that satisfies one of them also satisfies every other one over the same bytes.
 */
@Internal
package io.levee.leveldb.engine.resync;

import io.levee.store.Internal;
