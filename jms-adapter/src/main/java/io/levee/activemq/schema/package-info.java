/**
 * What a broker stores, for the adapter and for the tools that work on its store: the options of
 * its destinations, its collections and their records, and the OpenWire encoding of messages,
 * subscriptions and XIDs.
 */
@Internal
package io.levee.activemq.schema;

import io.levee.store.Internal;
