/**
 * Temporary storage for non-persistent messages that overflow memory. It has its own files, which
 * are never synced and are deleted when the broker stops, so it does not delay commits. This
 * package knows nothing about messages.
 */
@Internal
package io.levee.activemq.temporary;

import io.levee.store.Internal;
