/** Reads and writes the JSON Lines format that docs/operate/export.md specifies. */
@Internal
package io.levee.cli.transfer.format;

import io.levee.store.Internal;
