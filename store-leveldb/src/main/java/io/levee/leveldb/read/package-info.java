/**
 * Reads destinations, messages, bodies, dead letters, durable subscriptions, delayed jobs and
 * collections on the caller's thread. The classes for destinations, subscriptions, delayed jobs and
 * collections also submit the commits that create and remove them. Log topics are read in {@code
 * topic}.
 */
@Internal
package io.levee.leveldb.read;

import io.levee.store.Internal;
