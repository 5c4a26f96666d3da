/**
 * Reads destinations, messages, bodies, dead letters, durable subscriptions and collections on the
 * caller's thread. The classes for destinations, subscriptions and collections also submit the
 * commits that create and remove them. Log topics are read in {@code topic}.
 */
@Internal
package io.levee.leveldb.read;

import io.levee.store.Internal;
