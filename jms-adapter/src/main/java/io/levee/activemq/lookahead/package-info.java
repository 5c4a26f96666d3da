/**
 * Lets selectors and message groups see past a queue's page. Start at {@link
 * io.levee.activemq.lookahead.Lookahead}.
 */
@Internal
package io.levee.activemq.lookahead;

import io.levee.store.Internal;
