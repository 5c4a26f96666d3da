package io.levee.activemq.lifecycle;

import io.levee.leveldb.StoreOptions;
import io.levee.store.cluster.ReplicaOptions;
import java.nio.file.Path;

/**
 * All that a node is started with.
 *
 * @param directory the adapter's directory, absolute and normalized
 * @param replica the node's place in its cluster
 * @param store the options of its store
 */
public record NodeSettings(Path directory, ReplicaOptions replica, StoreOptions store) {

  /** {@link ReplicaOptions} has no {@code equals}, and its text leaves out the TLS files. */
  boolean isSameAs(NodeSettings other) {
    // createIfMissing depends on whether the node had a store at its start.
    return store.withCreateIfMissing(true).equals(other.store.withCreateIfMissing(true))
        && replica.toString().equals(other.replica.toString())
        && replica.cluster().tls().equals(other.replica.cluster().tls());
  }
}
