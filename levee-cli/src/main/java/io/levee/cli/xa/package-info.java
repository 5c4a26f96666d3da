/** {@code levee xa}: lists and resolves in-doubt XA branches in a store that is not in use. */
@Internal
package io.levee.cli.xa;

import io.levee.store.Internal;
