package io.levee.ratis.security;

import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;

/**
 * Netty's contexts for one version of the TLS files. A resumed TLS session skips the certificate
 * check, so each version has its own contexts, and with them its own session caches.
 */
record TlsContexts(Credentials credentials, SslContext client, SslContext server) {

  static TlsContexts of(Credentials credentials) {
    GrpcTlsConfig config = TransportSecurity.ratisConfig(credentials);
    return new TlsContexts(
        credentials,
        GrpcUtil.buildSslContextForClient(config),
        GrpcUtil.buildSslContextForServer(config));
  }
}
