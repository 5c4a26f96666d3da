package io.levee.activemq.failover;

import io.levee.activemq.destination.StoreHandle;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.TransportConnection;
import org.apache.activemq.command.ConnectionId;
import org.apache.activemq.command.ConnectionInfo;
import org.apache.activemq.command.ConsumerId;
import org.apache.activemq.command.ConsumerInfo;
import org.apache.activemq.command.TransactionId;
import org.apache.activemq.util.LRUCache;

/** The connected clients, and the clock of their rules. Thread-safe. */
public final class Clients {

  /** Many clients never come back. One that is forgotten is treated as after a restart. */
  private static final int REMEMBERED_CONNECTIONS = 10_000;

  /** By the text of the connection id, which is all that a dispatch has. */
  private final Map<String, Client> clients = new ConcurrentHashMap<>();

  private final Map<ConnectionId, Map<TransactionId, FailoverClient.Seen>> lost =
      Collections.synchronizedMap(new LRUCache<>(REMEMBERED_CONNECTIONS));
  private final FenceTable fences;
  private volatile LongSupplier nanoClock = System::nanoTime;

  public Clients(StoreHandle handle) {
    fences = new FenceTable(handle, FenceTable.CAPACITY, id -> clients.containsKey(id.getValue()));
  }

  /** Whether messages that the consumer has not acknowledged outlive its connection. */
  static boolean getsRedeliveries(ConsumerInfo info) {
    return !info.isBrowser()
        && !info.getDestination().isTemporary()
        && (info.getDestination().isQueue() || info.isDurable());
  }

  /** Must run on the transport's thread, so that no command passes unseen. */
  public void add(ConnectionContext context, ConnectionInfo info) throws IOException {
    boolean reconnect = info.isFailoverReconnect();
    if ((info.isFaultTolerant() || reconnect)
        && context.getConnection() instanceof TransportConnection connection) {
      ConnectionId id = info.getConnectionId();
      ReplayFence fence = new ReplayFence(fences, id, reconnect);
      Map<TransactionId, FailoverClient.Seen> seen =
          Objects.requireNonNullElse(lost.remove(id), Map.of());
      Map<TransactionId, TransactionPart> open = new ConcurrentHashMap<>();
      FailoverClient failover =
          new FailoverClient(
              connection, context.getConnectionState(), reconnect, fence, open, seen);
      failover.attach();
      clients.put(
          id.getValue(), new Client(context.getConnectionState(), failover, reconnect, open));
    } else if (info.getConnectionId() != null && context.getConnectionState() != null) {
      clients.put(info.getConnectionId().getValue(), new Client(context.getConnectionState()));
    }
  }

  /** Returns null if the connection had no state here. */
  Client remove(ConnectionInfo info) {
    ConnectionId id = info.getConnectionId();
    Client client = id == null ? null : clients.remove(id.getValue());
    if (client != null && client.failover != null) {
      client.failover.detach();
      if (client.failover.isClosing()) {
        client.failover.fence.delete();
      }
      Map<TransactionId, FailoverClient.Seen> seen = client.failover.seen();
      if (!seen.isEmpty()) {
        lost.put(id, seen);
      }
    }
    return client;
  }

  /** Null for the broker's own contexts. */
  public Client of(ConnectionContext context) {
    return context == null || context.getConnectionId() == null
        ? null
        : clients.get(context.getConnectionId().getValue());
  }

  /** Null unless the connection is a failover client's, and not its first. */
  Client reconnected(ConnectionContext context) {
    Client client = context != null && context.isReconnect() ? of(context) : null;
    return client != null && client.reconnected ? client : null;
  }

  /** Null unless it is a queue consumer or durable subscriber of a reconnected client. */
  ReconnectedConsumer consumer(ConsumerId id) {
    Client client = id == null ? null : clients.get(id.getConnectionId());
    return client == null ? null : client.consumers.get(id);
  }

  long now() {
    return nanoClock.getAsLong();
  }

  /** False if {@code since} is null. */
  boolean isWithin(Duration period, Long since) {
    return since != null && now() - since < period.toNanos();
  }

  /** For tests. */
  void setClock(LongSupplier nanos) {
    nanoClock = nanos;
  }
}
