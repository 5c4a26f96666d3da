/**
 * Keeps a broker within its disk and its heap: size limits, store quotas, the memory budget and its
 * ceiling, and the temporary store to which non-persistent messages overflow. It also reports a
 * refusal to its client.
 */
@Internal
package io.levee.activemq.limit;

import io.levee.store.Internal;
