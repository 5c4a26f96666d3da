/**
 * Replication on Apache Ratis. The store finds it on the class path through {@link
 * java.util.ServiceLoader}; applications call {@code io.levee.leveldb.cluster}.
 */
@Internal
package io.levee.ratis;

import io.levee.store.Internal;
