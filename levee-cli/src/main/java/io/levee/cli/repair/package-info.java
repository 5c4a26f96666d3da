/** The {@code levee repair} command. */
@Internal
package io.levee.cli.repair;

import io.levee.store.Internal;
