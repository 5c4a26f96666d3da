package io.levee.faults.cluster;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.TransportConnection;
import org.apache.activemq.broker.TransportConnector;

/** Breaks connections below ActiveMQ's transport, so that both ends see a network fault. */
final class ConnectionResets {

  private ConnectionResets() {}

  /** Resets the socket of each client, which discards unsent data. Returns their number. */
  static int resetAll(BrokerService broker) throws IOException {
    // Listed first, so that a client that reconnects at once is not reset twice.
    List<Socket> sockets = new ArrayList<>();
    for (TransportConnector connector : broker.getTransportConnectors()) {
      for (TransportConnection connection : connector.getConnections()) {
        sockets.add(connection.getTransport().narrow(Socket.class));
      }
    }
    for (Socket socket : sockets) {
      reset(socket);
    }
    return sockets.size();
  }

  private static void reset(Socket socket) throws IOException {
    try {
      socket.setSoLinger(true, 0);
      socket.close();
    } catch (SocketException e) {
      if (!socket.isClosed()) {
        throw e;
      }
    }
  }
}
