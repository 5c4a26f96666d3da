package io.levee.ratis.security;

import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSessionContext;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBufAllocator;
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

  /** Takes each new connection's engine from the context that is current at that moment. */
  private static final class ReloadingSslContext extends SslContext {

    private final Supplier<SslContext> current;
    private final Consumer<SSLEngine> onNewEngine;

    ReloadingSslContext(Supplier<SslContext> current, Consumer<SSLEngine> onNewEngine) {
      this.current = current;
      this.onNewEngine = onNewEngine;
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator allocator) {
      return announced(current.get().newEngine(allocator));
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator allocator, String peerHost, int peerPort) {
      return announced(current.get().newEngine(allocator, peerHost, peerPort));
    }

    private SSLEngine announced(SSLEngine engine) {
      onNewEngine.accept(engine);
      return engine;
    }

    @Override
    public boolean isClient() {
      return current.get().isClient();
    }

    @Override
    public List<String> cipherSuites() {
      return current.get().cipherSuites();
    }

    @Override
    @SuppressWarnings("deprecation") // The method is abstract, and its return type is deprecated.
    public org.apache.ratis.thirdparty.io.netty.handler.ssl.ApplicationProtocolNegotiator
        applicationProtocolNegotiator() {
      return current.get().applicationProtocolNegotiator();
    }

    @Override
    public SSLSessionContext sessionContext() {
      return current.get().sessionContext();
    }
  }
}
