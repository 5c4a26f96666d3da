package io.levee.ratis.security;

import static io.levee.ratis.security.Credentials.refusal;

import io.levee.store.cluster.Peer;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;

/** Refuses at startup a certificate that the other nodes would reject on every connection. */
final class OwnCertificate {

  private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
  private static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";
  private static final String ANY_USAGE = "2.5.29.37.0";
  private static final int MAX_HANDSHAKE_STEPS = 100;

  private final Credentials credentials;
  private final X509Certificate certificate;
  private final String name;

  private OwnCertificate(Credentials credentials) {
    this.credentials = credentials;
    certificate = credentials.chain().get(0);
    name =
        "The certificate '%s' in the key store %s"
            .formatted(certificate.getSubjectX500Principal(), credentials.files().keyStore());
  }

  static void checkForClient(Credentials credentials) {
    OwnCertificate own = new OwnCertificate(credentials);
    own.requireValidNow();
    own.requireUsage(CLIENT_AUTH, "clientAuth", "clientAuth");
    own.requireTrusted();
  }

  static void checkForNode(Credentials credentials, Peer self) {
    OwnCertificate own = new OwnCertificate(credentials);
    own.requireValidNow();
    own.requireUsage(SERVER_AUTH, "serverAuth", "serverAuth,clientAuth");
    own.requireUsage(CLIENT_AUTH, "clientAuth", "serverAuth,clientAuth");
    own.requireTrusted();
    own.requireHost(self);
  }

  private void requireValidNow() {
    Instant now = Instant.now();
    Instant from = certificate.getNotBefore().toInstant();
    Instant until = certificate.getNotAfter().toInstant();
    if (now.isAfter(until)) {
      throw refusal(null, "%s expired at %s. Renew it.", name, until);
    }
    if (now.isBefore(from)) {
      throw refusal(null, "%s is not valid before %s. Check this machine's clock.", name, from);
    }
  }

  private void requireUsage(String oid, String usage, String needed) {
    boolean[] keyUsage = certificate.getKeyUsage();
    if (keyUsage != null && !keyUsage[0]) {
      throw refusal(
          null,
          "%s lacks the key usage digitalSignature. Reissue it with -ext ku=digitalSignature.",
          name);
    }
    try {
      List<String> usages = certificate.getExtendedKeyUsage();
      if (usages != null && !usages.contains(oid) && !usages.contains(ANY_USAGE)) {
        throw refusal(
            null,
            "%s lacks the extended key usage %s. Reissue it with -ext eku=%s.",
            name,
            usage,
            needed);
      }
    } catch (CertificateParsingException e) {
      throw refusal(e, "%s is malformed: %s. Reissue it.", name, e.getMessage());
    }
  }

  private void requireTrusted() {
    try {
      credentials
          .trustManager()
          .checkClientTrusted(
              credentials.chain().toArray(X509Certificate[]::new),
              certificate.getPublicKey().getAlgorithm());
    } catch (CertificateException e) {
      throw refusal(
          e,
          "%s, issued by '%s', is not trusted by the trust store %s (%s). Use a certificate from"
              + " the cluster's certificate authority, or add the issuer to every trust store.",
          name,
          certificate.getIssuerX500Principal(),
          credentials.files().trustStore(),
          HandshakeProblems.rootMessage(e));
    }
  }

  private void requireHost(Peer self) {
    try {
      handshakeInMemory(self);
    } catch (SSLException | GeneralSecurityException e) {
      if (!HandshakeProblems.isHostMismatch(e)) {
        throw refusal(e, "%s fails a TLS handshake: %s. Reissue it.", name, e.getMessage());
      }
      boolean address = self.host().matches("[0-9.]+|.*:.*");
      throw refusal(
          e,
          "%s does not name %s, the host of node %s; its alternative names are %s. Use this node's"
              + " key store, or reissue the certificate with -ext san=%s:%s.",
          name,
          self.host(),
          self.id(),
          alternativeNames(),
          address ? "ip" : "dns",
          self.host());
    }
  }

  private List<String> alternativeNames() {
    try {
      Collection<List<?>> names = certificate.getSubjectAlternativeNames();
      return names == null ? List.of() : names.stream().map(n -> n.get(1).toString()).toList();
    } catch (CertificateParsingException e) {
      throw refusal(e, "%s is malformed: %s. Reissue it.", name, e.getMessage());
    }
  }

  /** The JDK matches host names only within a handshake. */
  private void handshakeInMemory(Peer self) throws SSLException, GeneralSecurityException {
    SSLContext context = credentials.sslContext();
    SSLEngine server = context.createSSLEngine();
    server.setUseClientMode(false);
    SSLEngine client = context.createSSLEngine(self.host(), self.port());
    client.setUseClientMode(true);
    SSLParameters parameters = client.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    client.setSSLParameters(parameters);

    int capacity = 4 * client.getSession().getPacketBufferSize();
    ByteBuffer toServer = ByteBuffer.allocate(capacity);
    ByteBuffer toClient = ByteBuffer.allocate(capacity);
    client.beginHandshake();
    server.beginHandshake();
    for (int i = 0; client.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING; i++) {
      if (i == MAX_HANDSHAKE_STEPS) {
        throw new SSLException("The handshake does not finish");
      }
      step(client, toClient, toServer);
      step(server, toServer, toClient);
    }
  }

  private static void step(SSLEngine engine, ByteBuffer in, ByteBuffer out) throws SSLException {
    switch (engine.getHandshakeStatus()) {
      case NEED_TASK -> engine.getDelegatedTask().run();
      case NEED_WRAP -> engine.wrap(ByteBuffer.allocate(0), out);
      default -> {
        engine.unwrap(
            in.flip(), ByteBuffer.allocate(engine.getSession().getApplicationBufferSize()));
        in.compact();
      }
    }
  }
}
