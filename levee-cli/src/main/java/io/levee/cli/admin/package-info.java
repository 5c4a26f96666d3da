/** {@code levee stats}, {@code check} and {@code shell}: open a store that is not in use. */
@Internal
package io.levee.cli.admin;

import io.levee.store.Internal;
