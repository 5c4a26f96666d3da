package io.levee.conformance.differential;

import java.util.Comparator;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.activemq.broker.BrokerPluginSupport;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ConnectionInfo;
import org.apache.activemq.command.MessageDispatch;

/** A plug-in that tracks which clients are connected and which were sent a message. */
final class BrokerProbe extends BrokerPluginSupport {

  private final Set<String> connected = ConcurrentHashMap.newKeySet();
  private final Set<String> dispatchedTo = ConcurrentHashMap.newKeySet();

  @Override
  public void addConnection(ConnectionContext context, ConnectionInfo info) throws Exception {
    super.addConnection(context, info);
    connected.add(info.getClientId());
  }

  @Override
  public void removeConnection(ConnectionContext context, ConnectionInfo info, Throwable error)
      throws Exception {
    super.removeConnection(context, info, error);
    connected.remove(info.getClientId());
  }

  @Override
  public void preProcessDispatch(MessageDispatch dispatch) {
    dispatchedTo.add(dispatch.getConsumerId().getConnectionId());
    super.preProcessDispatch(dispatch);
  }

  /** A virtual topic fans out in this order, which is otherwise that of identity hashes. */
  @Override
  public Set<Destination> getDestinations(ActiveMQDestination pattern) {
    Set<Destination> sorted = new TreeSet<>(Comparator.comparing(Destination::getName));
    sorted.addAll(super.getDestinations(pattern));
    return sorted;
  }

  boolean isConnected(String clientId) {
    return connected.contains(clientId);
  }

  /** Returns whether the connection was sent a message since the last call. */
  boolean pollDispatched(String connectionId) {
    return dispatchedTo.remove(connectionId);
  }
}
