package io.levee.activemq.failover;

import io.levee.activemq.registry.StoreHandle;
import java.io.IOException;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.TransportConnection;
import org.apache.activemq.command.ConnectionId;
import org.apache.activemq.command.ConnectionInfo;
import org.apache.activemq.command.ConsumerInfo;
import org.apache.activemq.command.TransactionId;
import org.apache.activemq.util.LRUCache;

/** The connected {@code failover:} clients, shared by the filters of this package. Thread-safe. */
public final class FailoverClients {

  /** Many clients never come back. One that is forgotten is treated as after a restart. */
  private static final int REMEMBERED_CONNECTIONS = 10_000;

  private final Map<ConnectionId, FailoverClient> clients = new ConcurrentHashMap<>();
  private final Map<ConnectionId, Map<TransactionId, Integer>> lost =
      Collections.synchronizedMap(new LRUCache<>(REMEMBERED_CONNECTIONS));
  private final FenceTable fences;

  public FailoverClients(StoreHandle handle) {
    fences = new FenceTable(handle, FenceTable.CAPACITY, clients::containsKey);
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
      ReplayFence fence = new ReplayFence(fences, info.getConnectionId(), reconnect);
      Map<TransactionId, Integer> checked =
          Objects.requireNonNullElse(lost.remove(info.getConnectionId()), Map.of());
      FailoverClient client =
          new FailoverClient(
              connection.getTransport(), context.getConnectionState(), reconnect, fence, checked);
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
      if (client.isClosing()) {
        client.fence.delete();
      }
      Map<TransactionId, Integer> checked = client.checked();
      if (!checked.isEmpty()) {
        lost.put(id, checked);
      }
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
