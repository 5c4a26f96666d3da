/**
 * Lets the queues that receive copies of one send share a sync. Virtual topics, composite
 * destinations and mirrored queues make such copies.
 */
@Internal
package io.levee.activemq.fanout;

import io.levee.store.Internal;
