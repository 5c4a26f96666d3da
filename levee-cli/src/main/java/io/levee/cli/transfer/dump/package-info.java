/** Exports a store as JSON Lines. */
@Internal
package io.levee.cli.transfer.dump;

import io.levee.store.Internal;
