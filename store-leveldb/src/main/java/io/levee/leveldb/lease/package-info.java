/** Work queues: leases messages to competing workers, and retries or dead-letters failed ones. */
@Internal
package io.levee.leveldb.lease;

import io.levee.store.Internal;
