/** Reads and writes the JSON Lines format that levee-cli/export-format.md specifies. */
@Internal
package io.levee.cli.transfer.format;

import io.levee.store.Internal;
