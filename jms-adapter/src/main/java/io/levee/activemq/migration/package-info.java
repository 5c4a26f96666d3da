/**
 * Copies queues, durable subscriptions and scheduled messages from KahaDB or mKahaDB into a new
 * store ({@code copyFrom}).
 */
@Internal
package io.levee.activemq.migration;

import io.levee.store.Internal;
