/**
 * Commits a transaction only with all of its operations, also those that flow control postpones or
 * that a protocol's connector rejects.
 */
@Internal
package io.levee.activemq.atomicity;

import io.levee.store.Internal;
