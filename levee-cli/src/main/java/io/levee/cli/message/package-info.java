/** Finds, selects and decodes the messages of a stopped store, for browsing and editing. */
@Internal
package io.levee.cli.message;

import io.levee.store.Internal;
