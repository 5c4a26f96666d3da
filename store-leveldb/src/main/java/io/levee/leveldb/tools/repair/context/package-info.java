/**
 * What all steps of a repair share: the salvaged source, the target writer, and the accounting of
 * losses.
 */
@Internal
package io.levee.leveldb.tools.repair.context;

import io.levee.store.Internal;
