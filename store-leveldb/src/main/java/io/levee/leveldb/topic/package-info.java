/**
 * Log topics: appending, reading, named readers, consumer groups and delayed messages.
 *
 * <p>This package is the caller's side. The sub-packages hold the planners and housekeeping; the
 * checks and the repair are in {@code tools}. Records ({@code key}), changes and the image ({@code
 * change}), and the committed state ({@code visible}) are part of the core, which would otherwise
 * depend on this package.
 */
@Internal
package io.levee.leveldb.topic;

import io.levee.store.Internal;
