/**
 * What a broker stores, for the adapter and for the tools that work on its store: the options of
 * its destinations, the names of its collections, and their records. The subpackage {@code codec}
 * encodes messages and subscriptions.
 */
@Internal
package io.levee.activemq.schema;

import io.levee.store.Internal;
