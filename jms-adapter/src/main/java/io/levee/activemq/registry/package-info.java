/**
 * The queue, topic and transaction stores of the open store, and the handle through which
 * components that outlive an adapter restart reach them.
 */
@Internal
package io.levee.activemq.registry;

import io.levee.store.Internal;
