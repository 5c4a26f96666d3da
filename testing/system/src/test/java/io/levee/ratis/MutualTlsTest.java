package io.levee.ratis;

import static io.levee.ratis.Queues.bodies;
import static io.levee.ratis.Queues.send;
import static io.levee.ratis.Refusals.refusal;
import static io.levee.ratis.TestReplicas.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.cluster.Cluster;
import io.levee.store.MessageStore;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import io.levee.store.cluster.ClusterAdmin;
import io.levee.store.cluster.ClusterOptions;
import io.levee.store.cluster.Peer;
import io.levee.store.cluster.TlsOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.function.UnaryOperator;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three nodes with TLS. The cluster is seeded, so the snapshots go through TLS too. */
@Timeout(300)
@Tag("slow")
class MutualTlsTest {

  @AutoClose private static TestReplicas cluster;
  private static ClusterOptions plaintext;
  private static TlsOptions adminTls;
  private static TlsOptions foreign;
  private static TlsOptions foreignThatTrustsUs;

  @BeforeAll
  static void startCluster(@TempDir Path directory) throws Exception {
    TestAuthority authority = new TestAuthority(directory, "ours");
    adminTls = authority.admin("admin");
    foreign = new TestAuthority(directory, "theirs").node("foreign");
    foreignThatTrustsUs = authority.alsoTrustedBy(foreign);
    cluster = new TestReplicas(directory, "a", "b", "c").withTls(authority.node("node"));
    plaintext = ClusterOptions.of(cluster.peers());
    Path seed = cluster.directory("a").resolve("store");
    try (MessageStore single = LevelDbMessageStore.open(seed, StoreOptions.DEFAULT)) {
      send(single, "orders", "seeded");
    }
    cluster.startAll().awaitCaughtUp();
  }

  @Test
  void nodesReplicateAndAnAdminAdministers() {
    send(cluster.awaitLeader().store(), "orders", "replicated");
    String next = cluster.others(cluster.awaitLeader().id()).get(0);

    assertThat(bodies(cluster.transferTo(next).store(), "orders"))
        .containsExactly("seeded", "replicated");
    try (ClusterAdmin admin = Cluster.admin(plaintext.withTls(adminTls))) {
      assertThat(admin.status().nodes()).hasSize(3).allMatch(node -> node.status().isPresent());
      assertThat(admin.verify(LIMIT).equal()).isTrue();
    }
  }

  @Test
  void anAdminWithoutTheRightCertificateLearnsWhy() {
    assertAdminRefused(plaintext, "uses TLS, but this side does not");
    assertAdminRefused(plaintext.withTls(foreign), "certificate is not trusted");
    assertAdminRefused(plaintext.withTls(foreignThatTrustsUs), "rejected this side's certificate");
    assertThat(cluster.node("a").status().members()).isEqualTo(cluster.peers());
  }

  private static void assertAdminRefused(ClusterOptions options, String cause) {
    try (ClusterAdmin admin = Cluster.admin(options)) {
      assertThatThrownBy(admin::status)
          .isInstanceOf(StoreException.class)
          .hasMessageContaining(cause);
      assertThatThrownBy(() -> admin.remove("c", LIMIT)).hasMessageContaining(cause);
    }
  }

  @Test
  void aNodeWithoutTheRightCertificateIsRefused() throws IOException {
    String id = cluster.others(cluster.awaitLeader().id()).get(0);
    cluster.stop(id);
    // A refusal needs the peers' replies, and the election timeout limits the wait for them.
    cluster.withReplicaOptions(own -> own.withElectionTimeout(Duration.ofMinutes(1)));
    try {
      assertThat(refusedStart(id, plaintext)).contains("uses TLS, but this side does not");
      assertThat(refusedStart(id, plaintext.withTls(foreign))).contains("is not trusted");
      assertThat(refusedStart(id, plaintext.withTls(foreignThatTrustsUs)))
          .contains("rejected this side's certificate");
      assertThat(refusedStart(id, plaintext.withTls(adminTls))).contains("serverAuth");
    } finally {
      cluster.withReplicaOptions(UnaryOperator.identity()).start(id);
    }
    cluster.assertEqualStores();
  }

  private static String refusedStart(String id, ClusterOptions options) throws IOException {
    return refusal(
        Code.CLUSTER_CONFIGURATION, cluster.directory(id), () -> cluster.start(id, options));
  }

  @ParameterizedTest
  @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
  void aClientWithoutACertificateGetsNoAnswer(String protocol) throws Exception {
    char[] password = TestAuthority.PASSWORD.toCharArray();
    KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
    keys.init(KeyStore.getInstance(adminTls.keyStore().toFile(), password), password);

    assertThat(firstByte(protocol, keys.getKeyManagers())).isNotNegative();
    assertThatIOException().isThrownBy(() -> firstByte(protocol, new KeyManager[0]));
  }

  private static int firstByte(String protocol, KeyManager[] keys) throws Exception {
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(
        KeyStore.getInstance(adminTls.trustStore().toFile(), TestAuthority.PASSWORD.toCharArray()));
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys, trust.getTrustManagers(), null);
    Peer peer = cluster.peer("a");
    try (SSLSocket socket =
        (SSLSocket) context.getSocketFactory().createSocket(peer.host(), peer.port())) {
      SSLParameters parameters = socket.getSSLParameters();
      parameters.setProtocols(new String[] {protocol});
      parameters.setApplicationProtocols(new String[] {"h2"});
      socket.setSSLParameters(parameters);
      return socket.getInputStream().read();
    }
  }
}
