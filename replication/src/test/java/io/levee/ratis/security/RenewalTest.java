package io.levee.ratis.security;

import static io.levee.ratis.TestReplicas.LIMIT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.levee.ratis.TestAuthority;
import io.levee.ratis.TestReplicas;
import io.levee.store.cluster.ClusterAdmin;
import io.levee.store.cluster.Peer;
import io.levee.store.cluster.ReplicaRole;
import io.levee.store.cluster.TlsOptions;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node whose peers' certificates have expired waits until they are renewed. */
@Tag("slow")
final class RenewalTest {

  private final PrintStream realErr = System.err;
  private final ByteArrayOutputStream log = new ByteArrayOutputStream();
  private final List<Server> expiredPeers = new ArrayList<>();

  @BeforeEach
  void captureLog() {
    System.setErr(new PrintStream(log, true, UTF_8));
  }

  @AfterEach
  void restore() throws InterruptedException {
    System.setErr(realErr);
    realErr.print(log.toString(UTF_8));
    stopExpiredPeers();
  }

  @Test
  void aNodeWaitsAtItsFirstStartAndWhileItRuns(@TempDir Path root) throws Exception {
    TestAuthority authority = new TestAuthority(root, "ca");
    TlsOptions valid = authority.node("valid");
    TlsOptions expired =
        authority.issue("old", "-ext", "san=ip:127.0.0.1", "-startdate", "-9d", "-validity", "1");
    try (TestReplicas cluster =
        new TestReplicas(root, "a", "b", "c")
            .withTls(valid)
            .withReplicaOptions(own -> own.withElectionTimeout(Duration.ofSeconds(1)))) {
      startExpiredPeers(cluster, expired);
      cluster.start("a");
      awaitWarning(cluster, "Node a: Waiting for peers.", "has expired");
      stopExpiredPeers();
      cluster.startAll().awaitCaughtUp();

      cluster.stop("b");
      cluster.stop("c");
      startExpiredPeers(cluster, expired);
      byte[] keys = Files.readAllBytes(valid.keyStore());
      Files.write(valid.keyStore(), Arrays.copyOf(keys, keys.length / 2));
      awaitWarning(cluster, "The changed TLS files cannot be used", "is damaged");
      awaitWarning(cluster, "Node a has no leader.", "has expired");

      Files.write(valid.keyStore(), keys);
      stopExpiredPeers();
      cluster.start("b");
      cluster.awaitCaughtUp();
      try (ClusterAdmin admin = cluster.admin()) {
        // This commits an entry, which needs node a, and it follows the leader through elections.
        assertThat(admin.verify(LIMIT).nodes())
            .filteredOn(node -> node.digest().isPresent())
            .map(node -> node.peer().id())
            .containsExactly("a", "b");
      }
    }
  }

  /** A node refuses to start with an expired certificate, so bare servers stand in for two. */
  private void startExpiredPeers(TestReplicas cluster, TlsOptions expired) throws IOException {
    for (Peer peer : List.of(cluster.peer("b"), cluster.peer("c"))) {
      expiredPeers.add(
          NettyServerBuilder.forAddress(new InetSocketAddress(peer.host(), peer.port()))
              .sslContext(TlsContexts.of(Credentials.load(expired)).server())
              .build()
              .start());
    }
  }

  private void stopExpiredPeers() throws InterruptedException {
    for (Server server : expiredPeers) {
      server.shutdownNow().awaitTermination();
    }
    expiredPeers.clear();
  }

  private void awaitWarning(TestReplicas cluster, String start, String cause) {
    await()
        .atMost(LIMIT)
        .dontCatchUncaughtExceptions()
        .failFast(() -> cluster.node("a").status().role() == ReplicaRole.FAILED)
        .until(() ->
            log.toString(UTF_8)
                .lines()
                .anyMatch(
                    line -> line.contains("WARN") && line.contains(start) && line.contains(cause)));
  }
}
