/** Finds and selects messages for browsing and editing, and decodes them for export too. */
@Internal
package io.levee.cli.message;

import io.levee.store.Internal;
