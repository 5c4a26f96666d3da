/** Exports a store as a KahaDB directory, through KahaDB's own classes. */
@Internal
package io.levee.cli.transfer.kahadb;

import io.levee.store.Internal;
