package io.levee.ratis.security;

import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import io.levee.store.cluster.ClusterOptions;
import io.levee.store.cluster.Peer;
import io.levee.store.cluster.ReplicaOptions;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The checked security settings of a node or an admin client. Thread-safe. */
public final class TransportSecurity {

  private static final Logger log = LoggerFactory.getLogger(TransportSecurity.class);

  private static final Pattern IPV4_LOOPBACK =
      Pattern.compile("127(\\.(25[0-5]|2[0-4][0-9]|1?[0-9]?[0-9])){3}");

  private final Optional<ReloadingTls> tls;
  private final boolean anyAddressAllowed;

  private TransportSecurity(ClusterOptions options, Consumer<Credentials> check) {
    tls = options.tls().map(files -> new ReloadingTls(new CredentialReloader(files, check)));
    anyAddressAllowed = tls.isPresent() || options.plaintextAllowed();
    options.peers().forEach(this::requireAllowed);
  }

  /**
   * Loads and checks the settings of a node.
   *
   * @throws StoreException {@code CLUSTER_CONFIGURATION} if the TLS files are unusable for this
   *     node, or TLS is needed and not set
   */
  public static TransportSecurity forNode(ReplicaOptions options) {
    TransportSecurity security =
        new TransportSecurity(
            options.cluster(), own -> OwnCertificate.checkForNode(own, options.self()));
    security.requireAllowed(options.bindAddress(), "The bind address " + options.bindAddress());
    return security;
  }

  /** As {@link #forNode}, for a client. Its certificate need not name a host. */
  public static TransportSecurity forAdmin(ClusterOptions options) {
    return new TransportSecurity(options, OwnCertificate::checkForClient);
  }

  /**
   * Reloads the TLS files if they have changed, and warns of the certificate's expiry. Unusable
   * files are logged and not used. Reads both files, and never throws.
   */
  public void refresh() {
    try {
      tls.ifPresent(own -> own.refresh(Instant.now()));
    } catch (RuntimeException e) {
      log.error("Cannot apply the TLS files. If this repeats, restart the node.", e);
    }
  }

  /** Returns when the first certificate of the own chain expires; empty without TLS. No I/O. */
  public Optional<Instant> certificateExpiry() {
    return tls.map(own -> own.credentials().expiry());
  }

  /**
   * Checks a member that is not in the configured peer list.
   *
   * @throws StoreException {@code CLUSTER_CONFIGURATION} if its address needs TLS and none is set
   */
  public void requireAllowed(Peer peer) {
    requireAllowed(peer.host(), "The peer " + peer);
  }

  private void requireAllowed(String host, String subject) {
    if (!anyAddressAllowed && !isLoopback(host)) {
      throw new StoreException(
          Code.CLUSTER_CONFIGURATION,
          subject
              + " is not on loopback, and TLS is off. Anyone who can reach a node could read and"
              + " change the store. Set a key store and a trust store, or allow plaintext"
              + " (allowPlaintext, --allow-plaintext) on a trusted network.");
    }
  }

  /** Sets up mutual TLS, if it is on, for all connections of a Ratis server. */
  public void configure(RaftProperties properties, Parameters parameters) {
    tls.ifPresent(own -> ReloadingRpcType.install(own, properties, parameters));
  }

  /**
   * Returns a builder for a direct connection to {@code peer}.
   *
   * @throws StoreException as {@link #requireAllowed}
   */
  public NettyChannelBuilder channel(Peer peer) {
    requireAllowed(peer);
    NettyChannelBuilder builder =
        NettyChannelBuilder.forAddress(peer.host(), peer.port())
            .proxyDetector(address -> null)
            .intercept(new TlsProbe(peer, tls.map(ReloadingTls::credentials)));
    return tls.isPresent()
        ? builder.useTransportSecurity().sslContext(tls.get().clientContext())
        : builder.usePlaintext();
  }

  /**
   * Returns the cause and the remedy if TLS made a call on a {@link #channel} fail. The text calls
   * the other side "the node", so the caller should name it first.
   *
   * @return empty for other failures, such as a node that is down
   */
  public static Optional<String> handshakeProblem(Throwable failure) {
    return HandshakeProblems.explain(failure);
  }

  /** Whether a call failed because the other side's certificate has expired or is not valid yet. */
  public static boolean isPeerCertificateOutOfDate(Throwable failure) {
    return HandshakeProblems.isOutOfDate(failure);
  }

  static GrpcTlsConfig ratisConfig(Credentials credentials) {
    // Ratis defaults to a native library, which exists for five platforms only.
    return GrpcTlsConfig.newBuilder()
        .setSslProvider(SslProvider.JDK)
        .setMutualTls(true)
        .setKeyManager(credentials.keyManager())
        .setTrustManager(credentials.trustManager())
        .build();
  }

  /** Resolves no name: the answer could change later, and differ between the nodes. */
  private static boolean isLoopback(String host) {
    if (!host.contains(":")) {
      return host.equals("localhost") || IPV4_LOOPBACK.matcher(host).matches();
    }
    try {
      return InetAddress.getByName("[" + host + "]").isLoopbackAddress();
    } catch (UnknownHostException notAnAddress) {
      return false;
    }
  }
}
