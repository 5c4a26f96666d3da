/** The consistency checks of log topics. {@code StoreScan} runs them. */
@Internal
package io.levee.leveldb.tools.check.topic;

import io.levee.store.Internal;
