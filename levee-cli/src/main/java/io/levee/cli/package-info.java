/**
 * The entry point of the {@code levee} command. The subcommands are in the subpackages.
 *
 * <p>The command parses arguments, calls the other modules and prints. It holds no rule of the
 * store, and no other module may depend on it.
 */
@Internal
package io.levee.cli;

import io.levee.store.Internal;
