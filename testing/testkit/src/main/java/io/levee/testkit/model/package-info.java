/** The in-memory reference implementation behind {@code StoreModel}. */
@Internal
package io.levee.testkit.model;

import io.levee.store.Internal;
