/** {@code levee xa}: lists in-doubt XA branches, and resolves them. */
@Internal
package io.levee.cli.xa;

import io.levee.store.Internal;
