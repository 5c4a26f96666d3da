package io.levee.ratis.node;

import static io.levee.ratis.Queues.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.levee.BrokerSetups;
import io.levee.ratis.TestReplicas;
import io.levee.ratis.TestReplicas.Leader;
import io.levee.store.cluster.ClusterOptions;
import io.levee.store.cluster.Peer;
import io.levee.store.cluster.ReplicaRole;
import io.levee.testkit.process.ChildProcess;
import io.levee.testkit.process.Launcher;
import io.levee.testkit.process.Relay;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs in a JVM of its own, because a JVM reads the setting for a hosts file only once. */
@Timeout(300)
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs a second loopback address")
@Tag("slow")
final class PeerWatchdogTest {

  private static final String BEHIND_RELAY = "127.0.0.2";
  private static final String UNRESOLVED = "Node a cannot resolve the address of member c";
  private static final String MOVED = "has moved from [127.0.0.1] to [127.0.0.2]";

  @Test
  void theLeaderReplacesDeadConnectionsAndFollowsAHostName(@TempDir Path directory)
      throws Exception {
    List<String> options =
        List.of(
            "-XX:TieredStopAtLevel=1",
            "-Djdk.net.hosts.file=" + directory.resolve("hosts"),
            "-Dsun.net.inetaddr.ttl=0",
            "-Dsun.net.inetaddr.negative.ttl=0",
            BrokerSetups.LOG_TO_CONSOLE);

    Path log = directory.resolve("log");
    try (ChildProcess scenario =
        Launcher.java(options, Scenario.class)
            .arguments(directory.toString())
            .outputTo(log)
            .start()) {
      assertThat(scenario.waitFor()).as("%s", Files.readString(log)).isZero();
    }

    assertThat(log).content().containsOnlyOnce(UNRESOLVED).contains(MOVED);
  }

  /** At first, the name of node c leads to a relay, which can keep dead connections open. */
  static final class Scenario {

    private Scenario() {}

    public static void main(String[] args) throws Exception {
      Path directory = Path.of(args[0]);
      writeHosts(directory, "127.0.0.1 node-c");
      TestReplicas cluster = new TestReplicas(directory, "a", "b", "c");
      Peer c = new Peer("c", "node-c", cluster.peer("c").port());
      ClusterOptions peers =
          ClusterOptions.of(List.of(cluster.peer("a"), cluster.peer("b"), c))
              .withPlaintextAllowed(true);
      cluster.withReplicaOptions(
          own -> own.self().equals(c) ? own.withBindAddress(BEHIND_RELAY) : own);
      try (Relay relay = new Relay(c.port(), new InetSocketAddress(BEHIND_RELAY, c.port()));
          cluster) {
        peers.peers().forEach(peer -> cluster.start(peer.id(), peers));
        cluster.awaitCaughtUp();
        if (cluster.awaitLeader().id().equals("c")) {
          cluster.stop("c");
          cluster.awaitLeader();
          cluster.start("c", peers);
          cluster.awaitStatus("c", status -> status.role() == ReplicaRole.FOLLOWER);
          cluster.awaitCaughtUp();
        }
        Leader leader = cluster.awaitLeader();

        relay.loseRepliesOnOpenConnections();
        commitWithoutC(cluster, leader);
        // Less than the 30 s after which c itself closes the connections.
        awaitC(cluster, leader, Duration.ofSeconds(20));

        relay.loseRepliesWhile(() -> true);
        writeHosts(directory, "");
        commitWithoutC(cluster, leader);
        awaitLogged(directory, UNRESOLVED);
        Thread.sleep(1000); // further lookups fail, and must not repeat the warning
        writeHosts(directory, BEHIND_RELAY + " node-c");
        awaitLogged(directory, MOVED);
        awaitC(cluster, leader, Duration.ofSeconds(20));
      }
    }

    private static void commitWithoutC(TestReplicas cluster, Leader leader) {
      send(leader.store(), "orders", "order");
      cluster.awaitStatus(leader.id(), status -> status.followerLag().get("c") > 0);
    }

    private static void awaitC(TestReplicas cluster, Leader leader, Duration limit) {
      await()
          .atMost(limit)
          .dontCatchUncaughtExceptions()
          .until(() -> cluster.node(leader.id()).status().followerLag().get("c") == 0);
    }

    private static void awaitLogged(Path directory, String text) {
      await()
          .atMost(TestReplicas.LIMIT)
          .dontCatchUncaughtExceptions()
          .until(() -> Files.readString(directory.resolve("log")).contains(text));
    }

    private static void writeHosts(Path directory, String line) throws IOException {
      Path next = Files.writeString(directory.resolve("next"), "127.0.0.1 localhost\n" + line);
      Files.move(next, directory.resolve("hosts"), StandardCopyOption.ATOMIC_MOVE);
    }
  }
}
