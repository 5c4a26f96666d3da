package io.levee.ratis.security;

import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;

/**
 * Ratis's gRPC transport with the contexts of a {@link ReloadingTls}. Ratis's own TLS settings
 * build the contexts only once. Ratis creates this class by name.
 */
final class ReloadingRpcType implements RpcType {

  private static final String TLS = "levee.tls";

  static void install(ReloadingTls tls, RaftProperties properties, Parameters parameters) {
    RaftConfigKeys.Rpc.setType(properties, new ReloadingRpcType());
    parameters.put(TLS, tls, ReloadingTls.class);
  }

  @Override
  public String name() {
    return ReloadingRpcType.class.getName();
  }

  @Override
  public RpcFactory newFactory(Parameters parameters) {
    ReloadingTls tls = parameters.getNonNull(TLS, ReloadingTls.class);
    return new GrpcFactory(parameters) {
      @Override
      public GrpcServices newRaftServerRpc(RaftServer server) {
        // Open connections would keep the previous certificate and trust.
        tls.onReload(() -> Reconnect.toAll(server));
        return GrpcServicesImpl.newBuilder()
            .setServer(server)
            .setCustomizer(GrpcConfigKeys.Server.servicesCustomizer(parameters))
            .setServerSslContextForServer(tls.serverContext())
            .setAdminSslContext(tls.serverContext())
            .setClientSslContext(tls.serverContext())
            .setServerSslContextForClient(tls.clientContext())
            .build();
      }
    };
  }
}
