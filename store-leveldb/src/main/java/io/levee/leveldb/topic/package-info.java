/** Log topics: appending, reading, named readers, consumer groups and delayed messages. */
@Internal
package io.levee.leveldb.topic;

import io.levee.store.Internal;
