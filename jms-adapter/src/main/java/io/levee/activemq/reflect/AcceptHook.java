package io.levee.activemq.reflect;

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
  private volatile boolean listening; // not yet for a connector without autoStart

  private AcceptHook(TransportServer server, UnaryOperator<Transport> change) {
    super(server);
    this.change = change;
  }

  /** Call this before the connector starts. Does nothing if a stop has closed its server. */
  public static void install(
      TransportConnector connector, TransportServer server, UnaryOperator<Transport> change) {
    PrivateMembers.replaceServer(connector, server, new AcceptHook(server, change));
  }

  /** Gives a started connector its server back, which programs cast. The change stays in effect. */
  public static void restoreServer(TransportConnector connector) {
    if (PrivateMembers.server(connector) instanceof AcceptHook hook && hook.listening) {
      PrivateMembers.replaceServer(connector, hook, hook.next);
    }
  }

  static TransportServer unwrap(TransportServer server) {
    return server instanceof AcceptHook hook ? hook.next : server;
  }

  @Override
  public void setAcceptListener(TransportAcceptListener listener) {
    listening = true;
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
