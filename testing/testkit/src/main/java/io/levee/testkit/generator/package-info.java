/** Seeded generators of the random operations that {@code RandomOperations} runs. */
@Internal
package io.levee.testkit.generator;

import io.levee.store.Internal;
