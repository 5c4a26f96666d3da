package io.levee.compatibility.pin;

import io.levee.store.cluster.Peer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/** Finds addresses for the nodes of a new cluster. */
final class Loopback {
  private Loopback() {}

  /** Returns one peer per id, each with a different port that was free. */
  static List<Peer> peers(String... ids) throws IOException {
    List<ServerSocket> held = new ArrayList<>();
    try {
      List<Peer> peers = new ArrayList<>();
      for (String id : ids) {
        ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        held.add(socket);
        peers.add(new Peer(id, "127.0.0.1", socket.getLocalPort()));
      }
      return peers;
    } finally {
      for (ServerSocket socket : held) {
        socket.close();
      }
    }
  }
}
