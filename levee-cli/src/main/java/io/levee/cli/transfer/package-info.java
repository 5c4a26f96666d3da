/** The commands {@code levee export} and {@code levee import}. */
@Internal
package io.levee.cli.transfer;

import io.levee.store.Internal;
