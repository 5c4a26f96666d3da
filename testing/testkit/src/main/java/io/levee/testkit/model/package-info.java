/** The in-memory reference implementation of a store, {@code ModelStore}. */
@Internal
package io.levee.testkit.model;

import io.levee.store.Internal;
