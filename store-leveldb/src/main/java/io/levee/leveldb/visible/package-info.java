/**
 * The committed state that readers see: counters, watermarks, subscriptions and XA holds. The
 * committer publishes it after each write.
 */
@Internal
package io.levee.leveldb.visible;

import io.levee.store.Internal;
