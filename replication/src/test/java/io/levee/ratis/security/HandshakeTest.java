package io.levee.ratis.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.levee.ratis.TestAuthority;
import io.levee.ratis.TestReplicas;
import io.levee.store.cluster.ClusterOptions;
import io.levee.store.cluster.Peer;
import io.levee.store.cluster.TlsOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.thirdparty.com.google.protobuf.Empty;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.protobuf.ProtoUtils;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Calls a gRPC server that has no service: UNIMPLEMENTED shows that the handshake succeeded. */
@Tag("slow")
class HandshakeTest {

  private static final MethodDescriptor<Empty, Empty> METHOD =
      MethodDescriptor.newBuilder(
              ProtoUtils.marshaller(Empty.getDefaultInstance()),
              ProtoUtils.marshaller(Empty.getDefaultInstance()))
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName("test/None")
          .build();

  private static TestAuthority authority;
  private static TlsOptions node;
  private static TlsOptions admin;
  private static TlsOptions foreign;

  private final Peer peer = TestReplicas.freePeer("a");
  private Server server;

  @BeforeAll
  static void issueCertificates(@TempDir Path directory) throws Exception {
    authority = new TestAuthority(directory, "ours");
    node = authority.node("node");
    admin = authority.admin("admin");
    foreign = authority.alsoTrustedBy(new TestAuthority(directory, "theirs").node("foreign"));
  }

  @AfterEach
  void stopServer() throws InterruptedException {
    if (server != null) {
      server.shutdownNow().awaitTermination();
    }
  }

  @Test
  void aTrustedClientGetsThrough() throws IOException {
    serve(node);
    StatusRuntimeException answer = call(admin);
    assertThat(answer.getStatus().getCode()).isEqualTo(Status.Code.UNIMPLEMENTED);
    assertThat(TransportSecurity.handshakeProblem(answer)).isEmpty();
  }

  /** In TLS 1.3 the rejection races with the client's first write. */
  @RepeatedTest(10)
  void aForeignClientLearnsThatItWasRejected() throws IOException {
    serve(node);
    assertThat(problem(foreign)).contains("rejected this side's certificate", "trust store");
  }

  @Test
  void aForeignServerIsNotTrusted() throws IOException {
    serve(foreign);
    assertThat(problem(admin)).contains("certificate is not trusted", "certificate authority");
  }

  @Test
  void anExpiredServerIsNotTrusted() throws IOException {
    serve(
        authority.issue("old", "-ext", "san=ip:127.0.0.1", "-startdate", "-9d", "-validity", "1"));
    assertThat(problem(admin)).contains("has expired", "Renew");
  }

  @Test
  void theServersHostIsVerified() throws IOException {
    serve(authority.issue("elsewhere", "-ext", "san=dns:mq9.example.com"));
    assertThat(problem(admin)).contains("for another host", "127.0.0.1");
  }

  @RepeatedTest(3)
  void aTlsClientLearnsOfAPlaintextServer() throws IOException {
    serve(null);
    assertThat(problem(admin)).contains("The node does not use TLS");
  }

  @RepeatedTest(3)
  void aPlaintextClientLearnsOfATlsServer() throws IOException {
    serve(node);
    assertThat(problem(null)).contains("The node uses TLS", "key store");
  }

  @Test
  void aNodeThatIsDownIsNoHandshakeProblem() throws Exception {
    serve(null);
    server.shutdownNow().awaitTermination();
    assertThat(TransportSecurity.handshakeProblem(call(admin))).isEmpty();
    assertThat(TransportSecurity.handshakeProblem(call(null))).isEmpty();
  }

  @Test
  void aNodeThatDropsConnectionsIsNoHandshakeProblem() throws IOException {
    CompletableFuture<Void> dropping;
    try (ServerSocket socket = new ServerSocket(peer.port(), 9, InetAddress.getLoopbackAddress())) {
      dropping =
          CompletableFuture.runAsync(
              () -> dropConnections(socket), task -> new Thread(task).start());
      assertThat(TransportSecurity.handshakeProblem(call(admin))).isEmpty();
      assertThat(TransportSecurity.handshakeProblem(call(null))).isEmpty();
    }
    dropping.join();
  }

  private static void dropConnections(ServerSocket socket) {
    try {
      while (true) {
        socket.accept().close();
      }
    } catch (IOException e) {
      assertThat(socket.isClosed()).as(e.toString()).isTrue();
    }
  }

  /** Skips the checks at startup, as a node does whose certificate expires while it runs. */
  private void serve(TlsOptions tls) throws IOException {
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(new InetSocketAddress(peer.host(), peer.port()));
    if (tls != null) {
      builder.sslContext(
          GrpcUtil.buildSslContextForServer(TransportSecurity.ratisConfig(Credentials.load(tls))));
    }
    server = builder.build().start();
  }

  private String problem(TlsOptions tls) {
    StatusRuntimeException failure = call(tls);
    Optional<String> problem = TransportSecurity.handshakeProblem(failure);
    return problem.orElseThrow(() -> new AssertionError("Not explained", failure));
  }

  private StatusRuntimeException call(TlsOptions tls) {
    ClusterOptions plain = ClusterOptions.of(List.of(peer));
    ManagedChannel channel =
        TransportSecurity.forAdmin(tls == null ? plain : plain.withTls(tls)).channel(peer).build();
    try {
      CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.MINUTES);
      return catchThrowableOfType(
          StatusRuntimeException.class,
          () ->
              ClientCalls.blockingUnaryCall(channel, METHOD, options, Empty.getDefaultInstance()));
    } finally {
      channel.shutdownNow();
    }
  }
}
