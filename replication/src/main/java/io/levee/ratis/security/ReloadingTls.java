package io.levee.ratis.security;

import java.time.Instant;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;

/** Applies changes of the key store and the trust store to new and open connections. */
final class ReloadingTls {

  private final CredentialReloader reloader;
  private final IncomingConnections incoming = new IncomingConnections();
  private volatile Runnable onReload = () -> {};

  ReloadingTls(CredentialReloader reloader) {
    this.reloader = reloader;
  }

  Credentials credentials() {
    return reloader.current().credentials();
  }

  SslContext clientContext() {
    return new ReloadingSslContext(() -> reloader.current().client(), engine -> {});
  }

  SslContext serverContext() {
    return new ReloadingSslContext(() -> reloader.current().server(), incoming::add);
  }

  /** Replaces the previous action, because a node runs one Ratis server at a time. */
  void onReload(Runnable action) {
    onReload = action;
  }

  void refresh(Instant now) {
    if (reloader.reload(now)) {
      onReload.run();
    }
    incoming.closeUntrusted(credentials());
    reloader.warnOfExpiry(now);
  }
}
