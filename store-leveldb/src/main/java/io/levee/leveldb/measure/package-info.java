/**
 * What the store measures of itself: times, counts, stalls. It hinders nobody: what is recorded for
 * each transaction or page is a few counters, and takes neither a lock nor memory.
 *
 * <p>It knows the engine's interface, and nothing of messages or of how they are kept.
 */
@Internal
package io.levee.leveldb.measure;

import io.levee.store.Internal;
