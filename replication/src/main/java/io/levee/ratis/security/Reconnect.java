package io.levee.ratis.security;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Drops a Ratis server's outgoing connections. Ratis opens new ones when it needs them. */
public final class Reconnect {

  private static final Logger log = LoggerFactory.getLogger(Reconnect.class);

  private Reconnect() {}

  /** Drops the connections to one peer at once. */
  public static void to(RaftServer server, RaftPeerId peer) {
    // Without an interrupt, Ratis waits 3 s per connection for streams that never end.
    boolean interrupted = Thread.currentThread().isInterrupted();
    Thread.currentThread().interrupt();
    try {
      server.getServerRpc().handleException(peer, new IOException("Reconnect"), true);
    } finally {
      if (!interrupted) {
        Thread.interrupted();
      }
    }
  }

  /** Takes one member per second in the background, so that a majority stays connected. */
  static void toAll(RaftServer server) {
    Thread.ofPlatform()
        .daemon()
        .name("levee-reconnect " + server.getId())
        .start(() -> oneByOne(server));
  }

  private static void oneByOne(RaftServer server) {
    try {
      for (RaftGroup group : server.getGroups()) {
        for (RaftPeer peer : group.getPeers()) {
          if (!peer.getId().equals(server.getId())) {
            to(server, peer.getId());
            TimeUnit.SECONDS.sleep(1);
          }
        }
      }
    } catch (IOException | InterruptedException | RuntimeException e) {
      if (!server.getLifeCycleState().isClosingOrClosed()) {
        log.warn("Cannot reconnect to the other members. Restart this node.", e);
      }
    }
  }
}
