/** Reads and writes the JSON Lines format that docs/operate/export-format.md specifies. */
@Internal
package io.levee.cli.transfer.format;

import io.levee.store.Internal;
