package io.levee.ratis.security;

import io.levee.store.PlainText;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes the connections of clients that a new trust store no longer accepts. TLS checks a
 * certificate only in the handshake, and a connection can last for months. Thread-safe.
 */
final class IncomingConnections {

  private static final Logger log = LoggerFactory.getLogger(IncomingConnections.class);

  // Weak, because an engine does not report the end of its connection.
  private final Set<SSLEngine> all = weakSet();
  private final Set<SSLEngine> checked = weakSet();
  private Credentials checkedWith;

  void add(SSLEngine engine) {
    all.add(engine);
  }

  /** Checks each connection once per version of the credentials, after its handshake. */
  synchronized void closeUntrusted(Credentials credentials) {
    if (!credentials.equals(checkedWith)) {
      checked.clear();
      checkedWith = credentials;
    }
    for (SSLEngine engine : List.of(all.toArray(new SSLEngine[0]))) {
      if (engine.isInboundDone()) {
        all.remove(engine);
      } else if (!checked.contains(engine)) {
        check(engine, credentials);
      }
    }
  }

  private void check(SSLEngine engine, Credentials credentials) {
    X509Certificate[] chain;
    try {
      chain =
          Arrays.stream(engine.getSession().getPeerCertificates())
              .map(X509Certificate.class::cast)
              .toArray(X509Certificate[]::new);
    } catch (SSLPeerUnverifiedException e) {
      log.trace("A handshake has not finished. Its certificate is checked later.", e);
      return;
    }
    checked.add(engine);
    try {
      credentials.trustManager().checkClientTrusted(chain, chain[0].getPublicKey().getAlgorithm());
    } catch (CertificateException e) {
      close(engine);
      log.warn(
          "Closed a connection from '{}', because the trust store {} no longer accepts its"
              + " certificate ({}). If that is a member, renew its certificate.",
          PlainText.of(chain[0].getSubjectX500Principal().toString()),
          credentials.files().trustStore(),
          PlainText.of(HandshakeProblems.rootMessage(e)));
    }
  }

  /** No data passes from here on. Netty closes the socket at its next write. */
  private static void close(SSLEngine engine) {
    engine.closeOutbound();
    try {
      engine.closeInbound();
    } catch (SSLException e) {
      log.trace("The engine is closed, and reports that the client did not close first.", e);
    }
  }

  private static Set<SSLEngine> weakSet() {
    return Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));
  }
}
