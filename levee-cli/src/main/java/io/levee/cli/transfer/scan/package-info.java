/** Reads a stopped store in export order, for both kinds of export. */
@Internal
package io.levee.cli.transfer.scan;

import io.levee.store.Internal;
