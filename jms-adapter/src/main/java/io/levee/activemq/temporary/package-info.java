/**
 * Temporary storage: messages that need not survive the broker and do not fit into its memory.
 *
 * <p>Owns a database of its own, which is never forced to disk and is gone when the broker stops.
 * So it takes no time from the log that confirmed messages wait for. Must not know what a message
 * is.
 */
@Internal
package io.levee.activemq.temporary;

import io.levee.store.Internal;
