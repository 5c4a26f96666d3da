/**
 * Records latencies, counts and stalls. Recording updates a few counters, and neither locks nor
 * allocates. This package knows the engine's interface, but nothing about messages.
 */
@Internal
package io.levee.leveldb.measure;

import io.levee.store.Internal;
