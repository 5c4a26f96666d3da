/**
 * The gate through which the adapter calls the open store, and the lock on its directory. The gate
 * turns a {@code StoreException} into the {@code IOException} that the broker expects, reports
 * lasting failures, and orders removals against the calls that race with them.
 */
@Internal
package io.levee.activemq.access;

import io.levee.store.Internal;
