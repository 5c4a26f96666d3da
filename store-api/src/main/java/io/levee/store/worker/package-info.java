/** The worker threads, lease timing and log that queue consumers and topic consumers share. */
@Internal
package io.levee.store.worker;

import io.levee.store.Internal;
