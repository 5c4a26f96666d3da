package io.levee.activemq.host;

import java.lang.reflect.Field;
import java.util.function.UnaryOperator;
import org.apache.activemq.broker.TransportConnector;
import org.apache.activemq.transport.Transport;
import org.apache.activemq.transport.TransportAcceptListener;
import org.apache.activemq.transport.TransportServer;
import org.apache.activemq.transport.TransportServerFilter;

/**
 * Changes each transport that a connector accepts, before its handshake. ActiveMQ has no callback
 * for that, so this stands in for the connector's server while the connector sets its listener.
 */
public final class AcceptHook extends TransportServerFilter {

  private final UnaryOperator<Transport> change;

  private AcceptHook(TransportServer server, UnaryOperator<Transport> change) {
    super(server);
    this.change = change;
  }

  /** Call this before the connector starts. Does nothing if a stop has closed its server. */
  public static void install(
      TransportConnector connector, TransportServer server, UnaryOperator<Transport> change) {
    PrivateMembers.replaceServer(connector, server, new AcceptHook(server, change));
  }

  static TransportServer unwrap(TransportServer server) {
    return server instanceof AcceptHook hook ? hook.next : server;
  }

  /** With JMX, the broker starts a copy of the connector, which only its listener refers to. */
  private static TransportConnector connectorOf(TransportAcceptListener listener) {
    try {
      for (Field field : listener.getClass().getDeclaredFields()) {
        field.setAccessible(true);
        if (field.get(listener) instanceof TransportConnector connector) {
          return connector;
        }
      }
      throw new NoSuchFieldException(listener.getClass().getName());
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(
          "Levee cannot find the connector of an accept listener. " + ActiveMqVersion.remedy(), e);
    }
  }

  /**
   * Gives the connector its server back at once. ActiveMQ 6.4 goes on to install the connector's
   * address policy, and would skip that for a server of another class.
   */
  @Override
  public void setAcceptListener(TransportAcceptListener listener) {
    PrivateMembers.replaceServer(connectorOf(listener), this, next);
    next.setAcceptListener(
        new TransportAcceptListener() {
          @Override
          public void onAccept(Transport transport) {
            listener.onAccept(change.apply(transport));
          }

          @Override
          public void onAcceptError(Exception error) {
            listener.onAcceptError(error);
          }
        });
  }
}
