package io.levee.activemq.lifecycle;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.host.PrivateMembers;
import java.util.regex.Pattern;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.TransportConnector;
import org.apache.activemq.transport.tcp.TcpTransportServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the client ports closed on a standby. {@link BrokerService#addConnector(String)} binds its
 * port at once, so a {@code failover:} client would connect to the standby and wait 10 s for a
 * greeting.
 */
final class StandbyPorts {

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);

  private static final Pattern OPENWIRE = Pattern.compile("(?i)(tcp|ssl|nio|auto)(\\+\\w+)*:.*");

  private StandbyPorts() {}

  /**
   * Binds the OpenWire ports of a new leader before its broker has started. A client then waits for
   * the greeting. If it were refused, it would double its reconnect delay.
   */
  static void open(BrokerService broker) {
    for (TransportConnector connector : broker.getTransportConnectors()) {
      try {
        if (PrivateMembers.boundServer(connector) == null
            && OPENWIRE.matcher(String.valueOf(connector.getUri())).matches()) {
          connector.setBrokerService(broker);
          connector.getServer();
        }
      } catch (Exception e) {
        LOG.debug(
            "Cannot bind {} yet. Its start tries again, and reports a failure.", connector, e);
      }
    }
  }

  /** The connectors bind their URIs again when they start. A port that the system chose stays. */
  static void close(BrokerService broker) {
    for (TransportConnector connector : broker.getTransportConnectors()) {
      try {
        if (PrivateMembers.boundServer(connector) instanceof TcpTransportServer server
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
}
