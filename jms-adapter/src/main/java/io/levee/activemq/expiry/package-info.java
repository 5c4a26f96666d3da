/**
 * Finds the expired messages of durable subscriptions, and deletes in batches the queue messages
 * that the broker drops on expiry or purge.
 *
 * <p>The broker decides when a message expires. The store's own expiry is turned off for the
 * broker's destinations.
 */
@Internal
package io.levee.activemq.expiry;

import io.levee.store.Internal;
