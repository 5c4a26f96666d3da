package io.levee.ratis.node;

import io.levee.ratis.control.Control;
import io.levee.ratis.control.ControlService;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import io.levee.store.cluster.Peer;
import io.levee.store.cluster.ReplicaOptions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.ExitUtils;

/** Starts Ratis's server, with the control service on the same port. */
final class RaftServers {

  static {
    // Ratis would end the JVM if it cannot bind its port, and on any thread's uncaught exception.
    Thread.UncaughtExceptionHandler applications = Thread.getDefaultUncaughtExceptionHandler();
    ExitUtils.disableSystemExit();
    ExitUtils.setTerminateOnUncaughtException(false);
    Thread.setDefaultUncaughtExceptionHandler(applications);
  }

  private RaftServers() {}

  /** A server without a Raft group, for a node that only answers control calls. */
  static RaftServer startForControl(NodeContext node, Control control) throws IOException {
    return start(node, control, null, new BaseStateMachine(), false);
  }

  static RaftServer start(
      NodeContext node,
      Control control,
      RaftGroup group,
      StateMachine stateMachine,
      boolean campaignLate)
      throws IOException {
    requireBindable(node.options());
    // Ratis starts every group that it finds in its storage directory.
    Path raft = node.directory().raft();
    Path storage = group == null ? raft.resolve("none") : raft;
    Parameters parameters = new Parameters();
    RaftProperties properties = RatisSettings.of(node.options(), storage, campaignLate);
    node.security().configure(properties, parameters);
    GatedRpcType.install(node.threads("request"), properties, parameters);
    GrpcConfigKeys.Server.setServicesCustomizer(
        parameters,
        (builder, types) ->
            PeerWatchdog.pingClients(builder).addService(ControlService.of(control)));
    RaftServer server =
        RaftServer.newBuilder()
            .setServerId(RaftPeerId.valueOf(node.self().id()))
            .setGroup(group)
            .setOption(RaftStorage.StartupOption.RECOVER)
            .setStateMachine(stateMachine)
            .setProperties(properties)
            .setParameters(parameters)
            .build();
    try {
      if (group != null) {
        FollowerAppends.runInPlace(server.getDivision(group.getGroupId()));
      }
      server.start();
      if (group != null) {
        PeerWatchdog.start(node, server, group.getGroupId());
      }
      return server;
    } catch (IOException | RuntimeException e) {
      try (server) {
        throw e;
      }
    }
  }

  static void requireBindable(ReplicaOptions options) {
    try (ServerSocket socket = new ServerSocket()) {
      socket.bind(new InetSocketAddress(options.bindAddress(), options.self().port()));
    } catch (IOException e) {
      throw new StoreException(
          Code.CLUSTER_CONFIGURATION,
          ("Node %s cannot listen on %s, port %d: %s. Check that the node id is this machine's,"
                  + " that no other process uses the port, and the bind address.")
              .formatted(
                  options.self().id(),
                  options.bindAddress(),
                  options.self().port(),
                  e.getMessage()),
          e);
    }
  }

  static List<RaftPeer> toRatis(List<Peer> peers) {
    return peers.stream()
        .map(peer -> RaftPeer.newBuilder().setId(peer.id()).setAddress(peer.address()).build())
        .toList();
  }

  static Peer fromRatis(RaftPeer peer) {
    return Peer.parse(peer.getId() + "=" + peer.getAddress());
  }
}
