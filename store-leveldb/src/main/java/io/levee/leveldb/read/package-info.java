/**
 * Reads pages of messages, bodies, dead letters, durable subscriptions and collections on the
 * caller's thread. Log topics are read in {@code topic}.
 */
@Internal
package io.levee.leveldb.read;

import io.levee.store.Internal;
