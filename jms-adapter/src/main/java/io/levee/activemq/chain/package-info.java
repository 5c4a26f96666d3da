/**
 * The adapter's filters in the broker's filter chain: their order, and the point where Levee's
 * plug-ins insert their own.
 */
@Internal
package io.levee.activemq.chain;

import io.levee.store.Internal;
