/** Converters that parse and validate option values: counts, sizes and names. */
@Internal
package io.levee.cli.option;

import io.levee.store.Internal;
