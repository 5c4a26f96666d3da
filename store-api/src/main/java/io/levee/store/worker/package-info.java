/** The worker threads, lease timing and log that consumers and background tasks share. */
@Internal
package io.levee.store.worker;

import io.levee.store.Internal;
