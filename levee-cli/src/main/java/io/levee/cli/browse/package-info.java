/** {@code levee browse}: prints messages without changing the store. */
@Internal
package io.levee.cli.browse;

import io.levee.store.Internal;
