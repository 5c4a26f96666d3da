package io.levee.activemq.limit;

import java.net.Socket;
import java.util.Optional;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.TransportConnection;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.transport.Transport;
import org.apache.activemq.transport.TransportFilter;
import org.apache.activemq.transport.vm.VMTransport;
import org.apache.activemq.util.IdGenerator;

/** Identifies a client's protocol by class name, because the protocol modules are optional. */
public final class Protocols {

  /** The part that all ids of this JVM have in common. */
  private static final String JVM_ID = new IdGenerator("").generateId().replaceFirst("[^-]*$", "");

  private Protocols() {}

  public static boolean isAmqp(ConnectionContext context) {
    return hasFormat(context, "AmqpWireFormat");
  }

  /**
   * Whether the broker's heap has a consumer's messages until it acknowledges them. The AMQP and
   * STOMP connectors keep them, and a bridge or a {@code vm://} client is in the same heap.
   */
  public static boolean keepsDispatched(Subscription consumer) {
    ConnectionContext context = consumer.getContext();
    return context == null
        || !(isRemote(context) && (hasFormat(context, "OpenWireFormat") || isMqtt(context)));
  }

  static boolean isMqtt(ConnectionContext context) {
    return hasFormat(context, "MQTTWireFormat");
  }

  /** The filter that turns STOMP frames into commands. A WebSocket connection has none. */
  public static Optional<TransportFilter> stompConnector(ConnectionContext context) {
    if (context.getConnection() instanceof TransportConnection client) {
      Transport transport = client.getTransport();
      while (transport instanceof TransportFilter filter) {
        if (filter.getClass().getSimpleName().equals("StompTransportFilter")) {
          return Optional.of(filter);
        }
        transport = filter.getNext();
      }
    }
    return Optional.empty();
  }

  /**
   * Whether the caller blocks when a command asks for a reply. An OpenWire client and the broker's
   * own code do. The AMQP connector asks for a reply to every command, and a STOMP client may send
   * its commit before it reads its receipts.
   */
  static boolean blocksForReplies(ConnectionContext context) {
    return !isRemote(context) || hasFormat(context, "OpenWireFormat");
  }

  /** False for a {@code vm://} client and for the broker's own code. */
  public static boolean isRemote(ConnectionContext context) {
    return context.getConnection() instanceof TransportConnection client
        && client.getTransport().narrow(VMTransport.class) == null;
  }

  /** Whether the client may run in the broker's JVM. Only an OpenWire client makes its own id. */
  public static boolean mayShareProcess(ConnectionContext context) {
    if (!isRemote(context)) {
      return true;
    }
    Socket socket =
        ((TransportConnection) context.getConnection()).getTransport().narrow(Socket.class);
    return socket != null
        && socket.getLocalAddress().equals(socket.getInetAddress())
        && String.valueOf(context.getConnectionId()).contains(JVM_ID);
  }

  private static boolean hasFormat(ConnectionContext context, String name) {
    return context.getConnection() instanceof TransportConnection client
        && client.getTransport().getWireFormat() != null
        && client.getTransport().getWireFormat().getClass().getSimpleName().equals(name);
  }
}
