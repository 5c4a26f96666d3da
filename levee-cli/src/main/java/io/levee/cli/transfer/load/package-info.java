/** Imports JSON Lines into a store, completely or not at all. */
@Internal
package io.levee.cli.transfer.load;

import io.levee.store.Internal;
