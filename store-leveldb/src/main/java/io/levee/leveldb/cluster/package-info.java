/**
 * The entry points of a replicated store. They need {@code levee-store-ratis} on the class path.
 *
 * <p>Each node starts a {@link io.levee.leveldb.cluster.Replica} and waits for a {@link
 * io.levee.leveldb.cluster.Leadership}, which gives the leader the store. {@link
 * io.levee.leveldb.cluster.Cluster} administers the nodes. This example runs a cluster of one node;
 * list three to survive the loss of one:
 *
 * <pre>{@code
 * import io.levee.leveldb.cluster.*;
 * import io.levee.store.cluster.*;
 *
 * ReplicaOptions node = ReplicaOptions.of("a", ClusterOptions.of("a=127.0.0.1:61784"));
 * try (Replica replica = Replica.start(Path.of("node-a"), node, StoreOptions.DEFAULT);
 *     Leadership leadership = replica.awaitLeadership(Duration.ofSeconds(30)).orElseThrow()) {
 *   leadership.store().declare(Destination.queue("orders")); // synced on a majority
 *   System.out.println(replica.status().role());
 * }
 * }</pre>
 *
 * <p>It prints:
 *
 * <pre>
 * LEADER
 * </pre>
 *
 * <p>When the leadership ends, commits fail with {@code TAKEN_OVER}. Close the {@code Leadership}
 * then, and wait for the next one.
 */
package io.levee.leveldb.cluster;
