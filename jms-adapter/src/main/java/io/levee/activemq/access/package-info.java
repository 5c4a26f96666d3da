/**
 * The gate through which the adapter calls the open store. It turns a {@code StoreException} into
 * the {@code IOException} that the broker expects and reports lasting failures. It also orders
 * removals against the calls that race with them.
 */
@Internal
package io.levee.activemq.access;

import io.levee.store.Internal;
