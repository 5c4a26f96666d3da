package io.levee.ratis.security;

import static io.levee.ratis.TestAuthority.PASSWORD;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.levee.ratis.TestAuthority;
import io.levee.ratis.TestReplicas;
import io.levee.store.cluster.ClusterOptions;
import io.levee.store.cluster.Peer;
import io.levee.store.cluster.ReplicaOptions;
import io.levee.store.cluster.TlsOptions;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.proto.grpc.AdminProtocolServiceGrpc;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupListRequest;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replaces the TLS files of running Ratis servers. */
@Timeout(120)
@Tag("slow")
class ReloadTest {

  private static TestAuthority oldAuthority;
  private static TlsOptions old;
  private static TlsOptions oldTrustingBoth;
  private static TlsOptions renewed;
  private static TlsOptions renewedTrustingBoth;

  @TempDir Path directory;
  private final List<Node> nodes = new ArrayList<>();
  private final PrintStream realErr = System.err;
  private final ByteArrayOutputStream log = new ByteArrayOutputStream();

  @BeforeAll
  static void issueCertificates(@TempDir Path authorities) throws Exception {
    oldAuthority = new TestAuthority(authorities, "old-ca");
    TestAuthority newAuthority = new TestAuthority(authorities, "new-ca");
    old = oldAuthority.node("old");
    renewed = newAuthority.issue("renewed", "-ext", "san=ip:127.0.0.1", "-validity", "60");
    oldTrustingBoth = newAuthority.alsoTrustedBy(old);
    renewedTrustingBoth = oldAuthority.alsoTrustedBy(renewed);
  }

  @BeforeEach
  void captureLog() {
    System.setErr(new PrintStream(log, true, UTF_8));
  }

  @AfterEach
  void stopServers() throws IOException {
    System.setErr(realErr);
    realErr.print(log.toString(UTF_8));
    for (Node node : nodes) {
      if (node.server != null) {
        node.server.close();
      }
    }
  }

  @Test
  void theAuthorityIsRotatedWithoutRestartOrRejectedConnection() throws Exception {
    Node a = new Node("a", old);
    Node b = new Node("b", old);
    RaftGroup group = RaftGroup.valueOf(RaftGroupId.randomId(), a.raftPeer(), b.raftPeer());
    a.start(group);
    b.start(group);
    commit(group);

    for (TlsOptions step : List.of(oldTrustingBoth, renewedTrustingBoth, renewed)) {
      a.install(step);
      b.install(step);
      await().atMost(TestReplicas.LIMIT).until(ReloadTest::reconnected);
      commit(group);
    }

    assertThat(warnings("io.levee.ratis.security")).isEmpty();
    call(a.security, b.peer);
    assertThat(a.security.certificateExpiry()).contains(Credentials.load(renewed).expiry());
    assertThatThrownBy(() -> call(admin(oldTrustingBoth, b), b.peer))
        .satisfies(e -> assertThat(problem(e)).contains("rejected this side's certificate"));
  }

  @Test
  void anOpenConnectionEndsOnlyIfItsCertificateIsNoLongerTrusted() throws Exception {
    Node node = new Node("a", renewedTrustingBoth).start(null);
    ManagedChannel dropped = admin(oldTrustingBoth, node).channel(node.peer).build();
    ManagedChannel kept = admin(renewed, node).channel(node.peer).build();
    try {
      call(dropped);
      call(kept);

      node.install(renewed);

      assertThatThrownBy(() -> call(dropped, Duration.ofSeconds(1)))
          .isInstanceOf(StatusRuntimeException.class);
      call(kept);
      assertThat(warnings("Closed a connection")).singleElement().asString().contains("'CN=old'");
    } finally {
      dropped.shutdownNow();
      kept.shutdownNow();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
  void aClientThatIsNoLongerTrustedCannotResumeItsSession(String protocol) throws Exception {
    Node node = new Node("a", renewedTrustingBoth).start(null);
    SSLContext client = Credentials.load(oldTrustingBoth).sslContext();
    assertThat(firstByte(client, protocol, node.peer)).isNotNegative();

    node.install(renewed);

    assertThatIOException().isThrownBy(() -> firstByte(client, protocol, node.peer));
  }

  @Test
  void aSessionWithAServerThatIsNoLongerTrustedIsNotResumed() throws Exception {
    Node server = new Node("a", oldTrustingBoth).start(null);
    Node client = new Node("b", renewedTrustingBoth);
    call(client.security, server.peer);

    client.install(renewed);

    assertThatThrownBy(() -> call(client.security, server.peer))
        .satisfies(e -> assertThat(problem(e)).contains("certificate is not trusted"));
  }

  @Test
  void unusableFilesAreReportedOnceAndReplaceNothing() throws Exception {
    Node node = new Node("a", old).start(null);
    Path keyStore = node.files.keyStore();
    byte[] keys = Files.readAllBytes(keyStore);
    Files.write(keyStore, Arrays.copyOf(keys, keys.length / 2));
    assertRejected(node, "is damaged");
    Files.delete(keyStore);
    assertRejected(node, "does not exist");
    node.copy(oldAuthority.issue("expired", "-startdate", "-9d", "-validity", "1"));
    assertRejected(node, "expired at");
    node.copy(oldAuthority.issue("elsewhere", "-ext", "san=dns:mq9.example.com"));
    assertRejected(node, "does not name 127.0.0.1");
    node.copy(old);
    Files.write(node.files.trustStore(), new byte[0]);
    assertRejected(node, "The trust store");
    Files.copy(renewed.trustStore(), node.files.trustStore(), REPLACE_EXISTING);
    assertRejected(node, "is not trusted");

    node.install(renewed);
    call(admin(renewed, node), node.peer);
  }

  private void assertRejected(Node node, String reason) {
    log.reset();
    node.security.refresh();
    node.security.refresh();
    assertThat(warnings("the previous ones stay in use"))
        .singleElement()
        .asString()
        .contains(reason);
    assertThat(node.security.certificateExpiry()).contains(Credentials.load(old).expiry());
    call(admin(old, node), node.peer);
  }

  @Test
  void rejectedFilesAreTriedAgainWithoutAnotherWarning() throws Exception {
    Node node = new Node("a", old);
    List<Credentials> checked = new ArrayList<>();
    CredentialReloader reloader =
        new CredentialReloader(
            node.files,
            credentials -> {
              checked.add(credentials);
              if (checked.size() == 2 || checked.size() == 3) {
                throw Credentials.refusal(null, "Not valid yet.");
              }
            });
    node.copy(renewed);
    Instant now = Instant.now();

    assertThat(List.of(0, 9, 10, 19, 20, 99))
        .map(seconds -> reloader.reload(now.plusSeconds(seconds)))
        .containsExactly(false, false, false, false, true, false);
    assertThat(warnings("Not valid yet.")).hasSize(1);
  }

  @Test
  void theExpiryWarningStartsThirtyDaysAheadAndRepeatsDaily() {
    CredentialReloader reloader = new CredentialReloader(renewed, credentials -> {});
    Instant expiry = reloader.current().credentials().expiry();
    List<Integer> counts = new ArrayList<>();
    for (int hoursLeft : new int[] {721, 720, 697, 696, -1}) {
      reloader.warnOfExpiry(expiry.minus(Duration.ofHours(hoursLeft)));
      counts.add(warnings("'CN=renewed'").size());
    }
    assertThat(counts).containsExactly(0, 1, 1, 2, 3);
    assertThat(warnings("expired at " + expiry)).hasSize(1);
  }

  @Test
  void theExpiryIsThatOfAnIssuerThatExpiresFirst() {
    Credentials credentials = Credentials.load(oldAuthority.issue("long", "-validity", "999"));
    assertThat(credentials.expiry())
        .isEqualTo(credentials.chain().get(1).getNotAfter().toInstant());
  }

  @Test
  void withoutTlsNothingExpires() {
    TransportSecurity security = TransportSecurity.forAdmin(ClusterOptions.of("a=127.0.0.1:1"));
    security.refresh();
    assertThat(security.certificateExpiry()).isEmpty();
  }

  private List<String> warnings(String text) {
    return log.toString(UTF_8).lines().filter(line -> line.contains(text)).toList();
  }

  private static boolean reconnected() {
    return Thread.getAllStackTraces().keySet().stream()
        .noneMatch(thread -> thread.getName().startsWith("levee-reconnect"));
  }

  /** With two members, a commit needs the connection between them. */
  private void commit(RaftGroup group) {
    await()
        .atMost(TestReplicas.LIMIT)
        .ignoreExceptions()
        .until(() -> commits(nodes.get(0).server, group) || commits(nodes.get(1).server, group));
  }

  private static boolean commits(RaftServer server, RaftGroup group) throws Exception {
    RaftClientRequest request =
        RaftClientRequest.newBuilder()
            .setClientId(ClientId.randomId())
            .setServerId(server.getId())
            .setGroupId(group.getGroupId())
            .setMessage(Message.valueOf("x"))
            .setType(RaftClientRequest.writeRequestType())
            .build();
    return server.submitClientRequestAsync(request).get(2, TimeUnit.SECONDS).isSuccess();
  }

  private static String problem(Throwable failure) {
    return TransportSecurity.handshakeProblem(failure).orElse(failure.toString());
  }

  private static TransportSecurity admin(TlsOptions tls, Node node) {
    return TransportSecurity.forAdmin(ClusterOptions.of(List.of(node.peer)).withTls(tls));
  }

  private static void call(TransportSecurity security, Peer peer) {
    ManagedChannel channel = security.channel(peer).build();
    try {
      call(channel);
    } finally {
      channel.shutdownNow();
    }
  }

  private static void call(ManagedChannel channel) {
    call(channel, Duration.ofSeconds(60));
  }

  private static void call(ManagedChannel channel, Duration limit) {
    GroupListRequest request =
        new GroupListRequest(
            ClientId.randomId(), RaftPeerId.valueOf("a"), RaftGroupId.randomId(), 1);
    AdminProtocolServiceGrpc.newBlockingStub(channel)
        .withDeadlineAfter(limit.toMillis(), TimeUnit.MILLISECONDS)
        .groupList(ClientProtoUtils.toGroupListRequestProto(request));
  }

  private static int firstByte(SSLContext client, String protocol, Peer peer) throws IOException {
    try (SSLSocket socket =
        (SSLSocket) client.getSocketFactory().createSocket(peer.host(), peer.port())) {
      SSLParameters parameters = socket.getSSLParameters();
      parameters.setProtocols(new String[] {protocol});
      parameters.setApplicationProtocols(new String[] {"h2"});
      socket.setSSLParameters(parameters);
      return socket.getInputStream().read();
    }
  }

  /** A Ratis server with TLS files of its own. */
  private final class Node {
    final Peer peer;
    final TlsOptions files;
    final TransportSecurity security;
    RaftServer server;

    Node(String id, TlsOptions first) throws IOException {
      peer = TestReplicas.freePeer(id);
      Path keyStore = directory.resolve(id + "-keys.p12");
      files = new TlsOptions(keyStore, PASSWORD, directory.resolve(id + "-trust.p12"), PASSWORD);
      copy(first);
      security =
          TransportSecurity.forNode(
              ReplicaOptions.of(id, ClusterOptions.of(List.of(peer)).withTls(files)));
      nodes.add(this);
    }

    RaftPeer raftPeer() {
      return RaftPeer.newBuilder().setId(peer.id()).setAddress(peer.address()).build();
    }

    Node start(RaftGroup group) throws IOException {
      RaftProperties properties = new RaftProperties();
      RaftServerConfigKeys.setStorageDir(
          properties, List.of(directory.resolve(peer.id()).toFile()));
      GrpcConfigKeys.Server.setHost(properties, peer.host());
      GrpcConfigKeys.Server.setPort(properties, peer.port());
      Parameters parameters = new Parameters();
      security.configure(properties, parameters);
      server =
          RaftServer.newBuilder()
              .setServerId(RaftPeerId.valueOf(peer.id()))
              .setGroup(group)
              .setStateMachine(new BaseStateMachine())
              .setProperties(properties)
              .setParameters(parameters)
              .build();
      server.start();
      return this;
    }

    void copy(TlsOptions source) throws IOException {
      Files.copy(source.keyStore(), files.keyStore(), REPLACE_EXISTING);
      Files.copy(source.trustStore(), files.trustStore(), REPLACE_EXISTING);
    }

    void install(TlsOptions source) throws IOException {
      copy(source);
      security.refresh();
    }
  }
}
