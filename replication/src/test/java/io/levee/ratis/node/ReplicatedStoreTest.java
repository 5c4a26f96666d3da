package io.levee.ratis.node;

import io.levee.leveldb.StoreCheck;
import io.levee.leveldb.StoreOptions;
import io.levee.ratis.TestReplicas;
import io.levee.ratis.TestReplicas.Leader;
import io.levee.store.MessageStore;
import io.levee.testkit.MessageStoreContract;
import io.levee.testkit.StoreFixture;
import io.levee.testkit.StoreLimits;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/**
 * The replicated store keeps the store contract. All cases share one cluster, which is emptied
 * between them. It has one node, or as many as {@code -Dlevee.replicas} says; then every reopen
 * moves the leader to the next node, and every node's copy is checked.
 */
@Tag("slow")
@Tag("engines")
class ReplicatedStoreTest extends MessageStoreContract {

  private static final List<String> NODES =
      IntStream.range(0, Integer.getInteger("levee.replicas", 1)).mapToObj(i -> "n" + i).toList();

  private static final StoreOptions OPTIONS =
      StoreOptions.DEFAULT
          .withInlineBytes(100)
          .withChunkBytes(1024)
          .withMaxHeaderBytes(1024)
          .withMaxBodyBytes(10_000)
          .withMaxNameBytes(1000)
          .withMaxRetainedBytes(1024)
          .withMaxValueBytes(2048)
          .withMaxTransactionBytes(2 << 20)
          .withDiskReserveBytes(0)
          .withHousekeepingIntervalMillis(10);

  @AutoClose private static TestReplicas cluster;
  private static volatile InstantSource clock = InstantSource.system();

  @BeforeAll
  static void startCluster(@TempDir Path directory) {
    cluster =
        new TestReplicas(directory, NODES.toArray(String[]::new))
            .withStoreOptions(id -> OPTIONS.withClock(() -> clock.instant()))
            .startAll();
  }

  @Override
  protected StoreFixture newFixture() {
    return new ClusterFixture();
  }

  private static final class ClusterFixture implements StoreFixture {
    private Leader leader;

    @Override
    public MessageStore open(InstantSource testClock) {
      clock = testClock;
      if (leader != null && NODES.size() > 1) {
        String next = NODES.get((NODES.indexOf(leader.id()) + 1) % NODES.size());
        internals(leader.id()).transferTo(next);
      }
      leader = cluster.awaitLeader();
      return leader.store();
    }

    @Override
    public List<String> check() {
      long index = cluster.node(leader.id()).status().commitIndex();
      NODES.forEach(id -> cluster.awaitStatus(id, status -> status.appliedIndex() >= index));
      return NODES.stream()
          .flatMap(id -> StoreCheck.faults(internals(id).engine()).stream().map(f -> id + ": " + f))
          .toList();
    }

    @Override
    public StoreLimits limits() {
      return new StoreLimits(
          OPTIONS.inlineBytes(),
          OPTIONS.maxHeaderBytes(),
          OPTIONS.maxBodyBytes(),
          OPTIONS.maxNameBytes(),
          OPTIONS.maxRetainedBytes(),
          OPTIONS.maxValueBytes(),
          OPTIONS.maxTransactionBytes());
    }

    @Override
    public void close() {
      // Asks again, because the role may have moved since the store was opened.
      Leader current = cluster.awaitLeader();
      current.leadership().close();
      internals(current.id()).deleteEverything();
    }

    private static NodeInternals internals(String id) {
      return new NodeInternals(cluster.node(id));
    }
  }
}
