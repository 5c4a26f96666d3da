/**
 * The attributes, tables and operations of the adapter's MBean. The MBean class itself is in the
 * root package, because it must be named after its public interface.
 */
@Internal
package io.levee.activemq.jmx;

import io.levee.store.Internal;
