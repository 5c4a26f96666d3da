/** The consistency checks of log topics. The scan in {@code io.levee.leveldb.check} runs them. */
@Internal
package io.levee.leveldb.topic.check;

import io.levee.store.Internal;
