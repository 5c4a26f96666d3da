/** The offline consistency checks behind {@code StoreCheck}, one class per group of records. */
@Internal
package io.levee.leveldb.tools.check;

import io.levee.store.Internal;
