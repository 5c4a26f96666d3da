package io.levee.activemq.failover;

import io.levee.activemq.registry.StoreHandle;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.TransportConnection;
import org.apache.activemq.command.ConnectionId;
import org.apache.activemq.command.ConnectionInfo;
import org.apache.activemq.command.ConsumerInfo;

/** The connected {@code failover:} clients, shared by the filters of this package. Thread-safe. */
public final class FailoverClients {

  private final Map<ConnectionId, FailoverClient> clients = new ConcurrentHashMap<>();
  private final StoreHandle handle;

  public FailoverClients(StoreHandle handle) {
    this.handle = handle;
  }

  /** Whether messages that the consumer has not acknowledged outlive its connection. */
  static boolean getsRedeliveries(ConsumerInfo info) {
    return !info.isBrowser()
        && !info.getDestination().isTemporary()
        && (info.getDestination().isQueue() || info.isDurable());
  }

  /** Must run on the transport's thread, so that no command passes unseen. */
  void add(ConnectionContext context, ConnectionInfo info) throws IOException {
    boolean reconnect = info.isFailoverReconnect();
    if ((info.isFaultTolerant() || reconnect)
        && context.getConnection() instanceof TransportConnection connection) {
      ReplayFence fence = new ReplayFence(handle, info.getConnectionId(), reconnect);
      FailoverClient client = new FailoverClient(connection.getTransport(), reconnect, fence);
      client.attach();
      clients.put(info.getConnectionId(), client);
    }
  }

  /** Returns null unless the connection was a failover client's. */
  FailoverClient remove(ConnectionInfo info) {
    ConnectionId id = info.getConnectionId();
    FailoverClient client = id == null ? null : clients.remove(id);
    if (client != null) {
      client.detach();
    }
    return client;
  }

  /** Null unless the connection is a failover client's. */
  FailoverClient of(ConnectionContext context) {
    return context == null || context.getConnectionId() == null
        ? null
        : clients.get(context.getConnectionId());
  }

  /** Null unless the connection is a failover client's, and not its first. */
  FailoverClient reconnected(ConnectionContext context) {
    return context != null && context.isReconnect() ? of(context) : null;
  }
}
