package io.levee.ratis.security;

import io.levee.store.cluster.Peer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Finds out whether TLS is why a node closed a connection, and makes that the call's cause.
 *
 * <p>Two mistakes look like a crashed node. A TLS server closes a plaintext connection without a
 * word. And in TLS 1.3 a client writes before the server has checked its certificate, so a reset
 * can overtake the alert. A handshake on a second connection, which sends no data, tells them
 * apart.
 */
final class TlsProbe implements ClientInterceptor {

  private static final int TIMEOUT_MILLIS = 5000;

  /** The node uses TLS, and this side does not. */
  static final class TlsRequiredException extends SSLException {
    private static final long serialVersionUID = 1;

    TlsRequiredException(Peer peer) {
      super(peer + " requires TLS");
    }
  }

  private final Peer peer;
  private final Optional<Credentials> credentials;

  TlsProbe(Peer peer, Optional<Credentials> credentials) {
    this.peer = peer;
    this.credentials = credentials;
  }

  @Override
  public <Q, A> ClientCall<Q, A> interceptCall(
      MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
    return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
      @Override
      public void start(Listener<A> listener, Metadata headers) {
        super.start(
            new SimpleForwardingClientCallListener<>(listener) {
              @Override
              public void onClose(Status status, Metadata trailers) {
                super.onClose(explained(status), trailers);
              }
            },
            headers);
      }
    };
  }

  private Status explained(Status status) {
    return closedWithoutReason(status) ? probe().map(status::withCause).orElse(status) : status;
  }

  private static boolean closedWithoutReason(Status status) {
    Throwable cause = status.getCause();
    if (cause == null) {
      return status.getCode() == Status.Code.UNAVAILABLE
          && String.valueOf(status.getDescription()).startsWith("Network closed");
    }
    return HandshakeProblems.explain(cause).isEmpty() && HandshakeProblems.isDisconnect(cause);
  }

  private Optional<Exception> probe() {
    try {
      handshake();
      return credentials.isEmpty() ? Optional.of(new TlsRequiredException(peer)) : Optional.empty();
    } catch (IOException | GeneralSecurityException e) {
      if (credentials.isEmpty() && HandshakeProblems.has(e, CertificateException.class)) {
        return Optional.of(new TlsRequiredException(peer));
      }
      // Any other failure of the probe adds nothing to that of the call.
      return Optional.<Exception>of(e)
          .filter(cause -> HandshakeProblems.explain(cause).isPresent());
    }
  }

  private void handshake() throws IOException, GeneralSecurityException {
    SSLContext context =
        credentials.isPresent() ? credentials.get().sslContext() : SSLContext.getDefault();
    try (Socket tcp = new Socket(Proxy.NO_PROXY)) {
      tcp.connect(new InetSocketAddress(peer.host(), peer.port()), TIMEOUT_MILLIS);
      tcp.setSoTimeout(TIMEOUT_MILLIS);
      try (SSLSocket tls =
          (SSLSocket)
              context.getSocketFactory().createSocket(tcp, peer.host(), peer.port(), true)) {
        SSLParameters parameters = tls.getSSLParameters();
        parameters.setApplicationProtocols(new String[] {"h2"});
        tls.setSSLParameters(parameters);
        // Runs the handshake, then gets the server's HTTP/2 settings or its alert.
        tls.getInputStream().read();
      }
    }
  }
}
