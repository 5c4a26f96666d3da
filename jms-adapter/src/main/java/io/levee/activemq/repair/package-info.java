/** Tells a repair of the store what the broker's data says about its lost names. */
@Internal
package io.levee.activemq.repair;

import io.levee.store.Internal;
