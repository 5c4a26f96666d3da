package io.levee.ratis.node;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.concurrent.Executor;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;

/**
 * Puts a {@link RequestGate} between Ratis's gRPC transport and its server. A gRPC interceptor
 * would not see the end of an append whose connection has closed. Ratis creates this class by name.
 */
final class GatedRpcType implements RpcType {

  private static final String TRANSPORT = "levee.gate.transport";
  private static final String THREADS = "levee.gate.threads";

  /** Wraps the transport that {@code properties} name, so call it after the TLS setup. */
  static void install(Executor threads, RaftProperties properties, Parameters parameters) {
    parameters.put(TRANSPORT, RaftConfigKeys.Rpc.type(properties, message -> {}), RpcType.class);
    parameters.put(THREADS, threads, Executor.class);
    RaftConfigKeys.Rpc.setType(properties, new GatedRpcType());
  }

  @Override
  public String name() {
    return GatedRpcType.class.getName();
  }

  @Override
  public RpcFactory newFactory(Parameters parameters) {
    GrpcFactory transport =
        (GrpcFactory) parameters.getNonNull(TRANSPORT, RpcType.class).newFactory(parameters);
    Executor threads = parameters.getNonNull(THREADS, Executor.class);
    return new GrpcFactory(parameters) {
      @Override
      public GrpcServices newRaftServerRpc(RaftServer server) {
        return transport.newRaftServerRpc(gated(server, new RequestGate(server, threads)));
      }
    };
  }

  private static RaftServer gated(RaftServer server, RequestGate gate) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          try {
            return switch (method.getName()) {
              case "appendEntriesAsync" -> gate.append((AppendEntriesRequestProto) arguments[0]);
              case "requestVote" -> gate.vote((RequestVoteRequestProto) arguments[0]);
              case "startLeaderElection" ->
                  gate.startElection((StartLeaderElectionRequestProto) arguments[0]);
              default -> method.invoke(server, arguments);
            };
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
        };
    return (RaftServer)
        Proxy.newProxyInstance(
            RaftServer.class.getClassLoader(), new Class<?>[] {RaftServer.class}, handler);
  }
}
