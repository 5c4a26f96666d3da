package io.levee.activemq.failover;

import io.levee.activemq.reflect.PrivateMembers;
import io.levee.activemq.reflect.ServerOptions;
import java.io.IOException;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.BrokerFilter;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.TransportConnection;
import org.apache.activemq.broker.TransportConnector;
import org.apache.activemq.command.ConnectionInfo;
import org.apache.activemq.openwire.OpenWireFormatFactory;
import org.apache.activemq.transport.InactivityMonitor;
import org.apache.activemq.transport.TransportServer;
import org.apache.activemq.transport.auto.AutoTcpTransportServer;
import org.apache.activemq.transport.auto.AutoTransportUtils;
import org.apache.activemq.transport.tcp.TcpTransportServer;
import org.apache.activemq.util.URISupport;

/**
 * Makes OpenWire clients leave a leader whose machine is silent, without a change to their URL.
 *
 * <p>Both ends of a connection use the lower of their two inactivity timeouts, and fail it after
 * two to three timeouts of silence. So the leader announces a short one, with which a client waits
 * at least the three election timeouts after which a silent leader is replaced anyway. That would
 * also drop a client that pauses, so the broker's own check gets ActiveMQ's default back. A
 * connection thread that waits for flow control or an fsync is safe, because another thread sends
 * the keep-alives.
 */
public final class InactivityTimeouts extends BrokerFilter {

  private static final long MIN_MILLIS = 2_000;
  private static final OpenWireFormatFactory STOCK = new OpenWireFormatFactory();
  private static final String TIMEOUT = "maxInactivityDuration";
  private static final String INITIAL_DELAY = "maxInactivityDurationInitalDelay"; // sic
  private static final Pattern OPENWIRE = Pattern.compile("(?i)(tcp|ssl|nio|auto)(\\+\\w+)*:.*");

  /** The options with which an operator configures or disables the inactivity monitor. */
  private static final Pattern MONITOR_OPTION =
      Pattern.compile(
          "wireFormat\\.(default\\.)?maxInactivityDuration|transport\\.(useInactivityMonitor"
              + "|useKeepAlive|ignoreRemoteWireFormat|ignoreAllWireFormatInfo)");

  private final Supplier<Optional<Duration>> electionTimeout;
  private final Set<TransportServer> shortened = ConcurrentHashMap.newKeySet();

  /** {@code electionTimeout} is read at the start, and is empty without replication. */
  public InactivityTimeouts(Broker next, Supplier<Optional<Duration>> electionTimeout) {
    super(next);
    this.electionTimeout = electionTimeout;
  }

  /** The broker starts its connectors after this, so none has accepted a client yet. */
  @Override
  public void start() throws Exception {
    next.start();
    long stock = STOCK.getMaxInactivityDuration();
    long millis =
        electionTimeout
            .get()
            .map(time -> Math.max(MIN_MILLIS, time.toMillis() * 3 / 2))
            .orElse(stock);
    if (millis >= stock) {
      return;
    }
    for (TransportConnector connector : getBrokerService().getTransportConnectors()) {
      // The election has bound the port. Binding it here could outlast a stop during the start.
      if (OPENWIRE.matcher(String.valueOf(connector.getUri())).matches()
          && PrivateMembers.boundServer(connector) instanceof TcpTransportServer server) {
        shorten(server, millis);
      }
    }
  }

  private void shorten(TcpTransportServer server, long millis)
      throws URISyntaxException, IOException {
    Map<String, String> options =
        new HashMap<>(URISupport.parseParameters(server.getBindLocation()));
    if (options.keySet().stream().anyMatch(MONITOR_OPTION.asMatchPredicate())
        || !(server.getWireFormatFactory() instanceof OpenWireFormatFactory format)
        || format.getMaxInactivityDuration() != STOCK.getMaxInactivityDuration()) {
      return;
    }
    Map<String, Object> changes = new HashMap<>(Map.of(TIMEOUT, millis));
    long stockDelay = STOCK.getMaxInactivityDurationInitalDelay();
    format.setMaxInactivityDuration(millis);
    if (millis < stockDelay
        && format.getMaxInactivityDurationInitalDelay() == stockDelay
        && options.keySet().stream().noneMatch(name -> name.endsWith(INITIAL_DELAY))) {
      // The delay leaves a new connection unchecked, but also limits the handshake.
      changes.put(INITIAL_DELAY, millis);
      format.setMaxInactivityDurationInitalDelay(millis);
      ServerOptions.setDefault(server, "negotiateTimeout", stockDelay);
    }
    if (server instanceof AutoTcpTransportServer auto) { // it makes a factory for each connection
      Map<String, Map<String, Object>> formats =
          AutoTransportUtils.extractWireFormatOptions(options);
      formats.get(AutoTransportUtils.OPENWIRE).putAll(changes);
      auto.setWireFormatOptions(formats);
    }
    shortened.add(server);
  }

  /** The monitor's timer keeps its period, but skips each check that comes too early. */
  @Override
  public void addConnection(ConnectionContext context, ConnectionInfo info) throws Exception {
    if (context.getConnection() instanceof TransportConnection connection
        && connection.getRemoteWireFormatInfo() != null
        && connection.getConnector() instanceof TransportConnector connector
        && isShortened(connector)) {
      InactivityMonitor monitor = connection.getTransport().narrow(InactivityMonitor.class);
      if (monitor != null) {
        long clients = connection.getRemoteWireFormatInfo().getMaxInactivityDuration();
        monitor.setReadCheckTime(Math.min(clients, STOCK.getMaxInactivityDuration()));
      }
    }
    next.addConnection(context, info);
  }

  private boolean isShortened(TransportConnector connector) {
    TransportServer server = PrivateMembers.boundServer(connector);
    return server != null && shortened.contains(server);
  }
}
