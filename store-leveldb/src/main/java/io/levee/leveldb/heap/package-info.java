/** Lets commits, and the futures that depend on them, end while the heap is full. */
@Internal
package io.levee.leveldb.heap;

import io.levee.store.Internal;
