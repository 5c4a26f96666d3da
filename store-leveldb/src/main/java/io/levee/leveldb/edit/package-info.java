/**
 * The edits that an operator makes with the {@code levee} command: what they name, how they travel
 * to a running store, and how an application's store applies them.
 */
@Internal
package io.levee.leveldb.edit;

import io.levee.store.Internal;
