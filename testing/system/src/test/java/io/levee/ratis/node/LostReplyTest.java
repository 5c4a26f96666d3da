package io.levee.ratis.node;

import static io.levee.ratis.Queues.blocks;
import static io.levee.ratis.Queues.rawBodies;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.levee.ratis.TestReplicas;
import io.levee.ratis.TestReplicas.Leader;
import io.levee.store.MessageStore;
import io.levee.store.Receipt;
import io.levee.store.StoreTransaction;
import io.levee.store.cluster.ClusterAdmin;
import io.levee.store.cluster.Peer;
import io.levee.testkit.process.Relay;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A follower stores the last entry, and its reply is lost with the connection. */
@Timeout(300)
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs a second loopback address")
@Tag("slow")
final class LostReplyTest {

  private static final String BEHIND_RELAY = "127.0.0.2";
  private static final Duration LIMIT = Duration.ofMinutes(1);

  private final Map<String, Relay> relays = new HashMap<>();
  private TestReplicas cluster;
  private Leader leader;
  private String follower;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    cluster =
        new TestReplicas(directory, "a", "b", "c")
            .withReplicaOptions(options -> options.withBindAddress(BEHIND_RELAY));
    for (Peer peer : cluster.peers()) {
      relays.put(
          peer.id(), new Relay(peer.port(), new InetSocketAddress(BEHIND_RELAY, peer.port())));
    }
    leader = cluster.startAll().awaitLeader();
    follower = cluster.others(leader.id()).get(0);
  }

  @AfterEach
  void stop() throws IOException {
    cluster.close();
    for (Relay relay : relays.values()) {
      relay.close();
    }
  }

  @Test
  void aCommitThatNeedsTheFollowerCompletes() throws IOException {
    cluster.stop(cluster.others(leader.id()).get(1));

    assertThat(commitAndLoseTheReply()).succeedsWithin(LIMIT);
    assertThat(rawBodies(leader.store(), "lost")).hasSize(1);
  }

  @Test
  void theFollowerCanTakeOver() throws IOException {
    assertThat(commitAndLoseTheReply()).succeedsWithin(LIMIT);

    try (ClusterAdmin admin = cluster.admin()) {
      admin.transfer(follower, LIMIT);
    }

    assertThat(cluster.node(follower).status().leaderId()).contains(follower);
  }

  @Test
  void aNewLeaderWhoseFirstEntryNeedsTheReplyDoesNotBlockTheCluster() throws IOException {
    cluster.stop(cluster.others(leader.id()).get(1));
    NodeInternals former = new NodeInternals(cluster.node(leader.id()));

    loseTheNextReplyOf(leader.id(), () -> former.transferTo(follower));

    assertThat(leader.leadership().ended()).succeedsWithin(LIMIT);
    MessageStore next = cluster.awaitLeader().store();
    blocks(next, "later", 1).commit();
    assertThat(rawBodies(next, "later")).hasSize(1);
  }

  private CompletableFuture<Receipt> commitAndLoseTheReply() throws IOException {
    StoreTransaction transaction = blocks(leader.store(), "lost", 1);
    CompletableFuture<Void> start = new CompletableFuture<>();
    CompletableFuture<Receipt> commit = start.thenApplyAsync(ignored -> transaction.commit());
    loseTheNextReplyOf(follower, () -> start.complete(null));
    return commit;
  }

  private void loseTheNextReplyOf(String id, Runnable causesAnEntry) throws IOException {
    cluster.awaitCaughtUp();
    RaftLog log = new NodeInternals(cluster.node(id)).raft().log();
    long next = log.getNextIndex();
    relays.get(id).loseRepliesWhile(() -> log.getNextIndex() > next);
    causesAnEntry.run();
    await().atMost(LIMIT).until(() -> log.getFlushIndex() >= next);
    relays.get(id).recover();
  }
}
