/** Builds the status, metrics and disk usage reports of an open store. */
@Internal
package io.levee.leveldb.monitor;

import io.levee.store.Internal;
