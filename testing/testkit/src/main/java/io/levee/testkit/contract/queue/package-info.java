/**
 * Contracts for destinations and their messages: enqueue, browse, acknowledge, move, dead-letter,
 * expire and purge.
 */
@Internal
package io.levee.testkit.contract.queue;

import io.levee.store.Internal;
