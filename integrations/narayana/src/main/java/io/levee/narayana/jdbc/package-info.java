/**
 * Pools database connections, and confines each to the XA branch that borrowed it.
 *
 * <p>Agroal does the pooling. Its own Narayana integration is not used, because it checks the
 * transaction before a statement without holding off the rollback, and returns the driver's
 * connection from {@code unwrap} and {@code getMetaData}.
 */
@Internal
package io.levee.narayana.jdbc;

import io.levee.store.Internal;
