/** The worker threads and the log that queue consumers and topic consumers share. */
@Internal
package io.levee.store.worker;

import io.levee.store.Internal;
