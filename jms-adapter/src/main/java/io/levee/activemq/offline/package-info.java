/**
 * Reads and changes a broker's store while no broker runs. Tools start at {@link
 * io.levee.activemq.offline.OfflineStore}, and use no other internal package of the adapter except
 * {@code schema}.
 */
@Internal
package io.levee.activemq.offline;

import io.levee.store.Internal;
