package io.levee.ratis.security;

import io.levee.store.PlainText;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.NotSslRecordException;

/** Turns the exceptions of a failed TLS handshake into a cause and a remedy. */
final class HandshakeProblems {

  // The JDK has no exception types for these.
  private static final Pattern HOST_MISMATCH =
      Pattern.compile("No (subject alternative|name matching)");
  private static final Pattern CERTIFICATE_ALERT =
      Pattern.compile("Received fatal alert: (\\w*certificate\\w*|unknown_ca|access_denied)");
  private static final Pattern DISCONNECT = Pattern.compile("Connection reset|Broken pipe|aborted");

  private HandshakeProblems() {}

  static Optional<String> explain(Throwable failure) {
    return Optional.ofNullable(describe(failure)).map(PlainText::of);
  }

  private static String describe(Throwable failure) {
    String detail = rootMessage(failure);
    if (has(failure, TlsProbe.TlsRequiredException.class)) {
      return "The node uses TLS, but this side does not. Set a key store and a trust store.";
    }
    if (has(failure, NotSslRecordException.class)) {
      return "The node does not use TLS, but this side does. Use TLS on all nodes and admin"
          + " commands, or on none.";
    }
    if (isOutOfDate(failure)) {
      return "The node's certificate has expired or is not valid yet (%s). Renew it, or correct the clocks."
          .formatted(detail);
    }
    if (isHostMismatch(failure)) {
      return "The node's certificate is for another host (%s). Use the host that it names, or reissue it."
          .formatted(detail);
    }
    if (has(failure, CertificateException.class)) {
      return ("The node's certificate is not trusted (%s). Sign all certificates with the cluster's"
              + " certificate authority, and put that in every trust store.")
          .formatted(detail);
    }
    if (has(failure, SSLException.class) && CERTIFICATE_ALERT.matcher(detail).find()) {
      return ("The node rejected this side's certificate (%s). Use an unexpired certificate from"
              + " an issuer in the node's trust store.")
          .formatted(detail);
    }
    if (has(failure, SSLException.class) && detail.contains("Received fatal alert")) {
      return "The node refused the TLS handshake (%s). Compare the TLS settings of the two JVMs."
          .formatted(detail);
    }
    return null;
  }

  static boolean isOutOfDate(Throwable failure) {
    return has(failure, CertificateExpiredException.class)
        || has(failure, CertificateNotYetValidException.class);
  }

  static boolean isHostMismatch(Throwable failure) {
    return has(failure, CertificateException.class)
        && HOST_MISMATCH.matcher(rootMessage(failure)).find();
  }

  /** Whether an established connection was lost, as opposed to one that was never made. */
  static boolean isDisconnect(Throwable failure) {
    return has(failure, ClosedChannelException.class)
        || DISCONNECT.matcher(rootMessage(failure)).find();
  }

  static String rootMessage(Throwable failure) {
    List<Throwable> causes = causes(failure);
    return String.valueOf(causes.getLast().getMessage());
  }

  static boolean has(Throwable failure, Class<? extends Throwable> type) {
    return causes(failure).stream().anyMatch(type::isInstance);
  }

  private static List<Throwable> causes(Throwable failure) {
    List<Throwable> causes = new ArrayList<>();
    for (Throwable t = failure; t != null && !causes.contains(t); t = t.getCause()) {
      causes.add(t);
    }
    return causes;
  }
}
