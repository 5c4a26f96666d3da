package io.levee.activemq.replication;

import io.levee.activemq.access.AdapterLog;
import java.lang.reflect.Field;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.TransportConnector;
import org.apache.activemq.transport.tcp.TcpTransportServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes the client ports of a standby. {@link BrokerService#addConnector(String)} binds its port
 * at once, so a {@code failover:} client would connect to the standby and wait 10 s for a greeting.
 */
final class StandbyPorts {

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);

  private StandbyPorts() {}

  /** The connectors bind their URIs again when they start. A port that the system chose stays. */
  static void close(BrokerService broker) {
    for (TransportConnector connector : broker.getTransportConnectors()) {
      try {
        if (boundServer(connector) instanceof TcpTransportServer server
            && server.getBindLocation().getPort() > 0) {
          server.stop();
          connector.setServer(null);
          connector.setUri(server.getBindLocation());
        }
      } catch (Exception e) {
        LOG.warn(
            "Cannot close {} on the standby. Clients may hang when they try it.", connector, e);
      }
    }
  }

  /** {@link TransportConnector#getServer} would bind a connector that is not bound. */
  static Object boundServer(TransportConnector connector) throws ReflectiveOperationException {
    Field server = TransportConnector.class.getDeclaredField("server");
    server.setAccessible(true);
    return server.get(connector);
  }
}
