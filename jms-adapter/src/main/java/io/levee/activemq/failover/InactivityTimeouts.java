package io.levee.activemq.failover;

import io.levee.activemq.host.AcceptHook;
import io.levee.activemq.host.PrivateMembers;
import java.io.IOException;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.TransportConnection;
import org.apache.activemq.broker.TransportConnector;
import org.apache.activemq.command.WireFormatInfo;
import org.apache.activemq.openwire.OpenWireFormat;
import org.apache.activemq.openwire.OpenWireFormatFactory;
import org.apache.activemq.transport.InactivityMonitor;
import org.apache.activemq.transport.Transport;
import org.apache.activemq.transport.TransportFilter;
import org.apache.activemq.transport.WireFormatNegotiator;
import org.apache.activemq.transport.tcp.TcpTransportServer;
import org.apache.activemq.util.ByteSequence;
import org.apache.activemq.util.URISupport;

/**
 * Makes OpenWire clients leave a leader whose machine is silent, without a change to their URL.
 *
 * <p>Both ends of a connection use the lower of their two inactivity timeouts, and fail it after
 * two to three timeouts of silence. So the leader announces a short one, and a client may ask for
 * less. Either would also drop a client that pauses, so the broker's own check gets ActiveMQ's
 * default back. A connection thread that waits for flow control or an fsync is safe, because
 * another thread sends the keep-alives.
 */
public final class InactivityTimeouts {

  private static final OpenWireFormatFactory STOCK = new OpenWireFormatFactory();

  /** ActiveMQ leaves a new connection unchecked for 10 s, which would add to a failover. */
  private static final long INITIAL_DELAY_MILLIS = 2_000;

  /** The time since the last keep-alive adds to the silence that a client sees in an outage. */
  private static final long KEEP_ALIVE_MILLIS = 500;

  private static final Pattern OPENWIRE = Pattern.compile("(?i)(tcp|ssl|nio|auto)(\\+\\w+)*:.*");

  /** The options with which an operator configures or disables the inactivity monitor. */
  private static final Pattern MONITOR_OPTION =
      Pattern.compile(
          "wireFormat\\.(default\\.)?maxInactivityDuration|transport\\.(useInactivityMonitor"
              + "|useKeepAlive|ignoreRemoteWireFormat|ignoreAllWireFormatInfo)");

  private final Supplier<Optional<Duration>> announced;
  private volatile boolean replicated;

  /** {@code announced} is read at the start, and is empty without replication. */
  public InactivityTimeouts(Supplier<Optional<Duration>> announced) {
    this.announced = announced;
  }

  /** The broker starts its connectors after this, so none has accepted a client yet. */
  public void start(BrokerService broker) throws Exception {
    Optional<Duration> timeout = announced.get();
    replicated = timeout.isPresent();
    if (!replicated) {
      return;
    }
    for (TransportConnector connector : broker.getTransportConnectors()) {
      // The election has bound the port. Binding it here could outlast a stop during the start.
      if (OPENWIRE.matcher(String.valueOf(connector.getUri())).matches()
          && PrivateMembers.boundServer(connector) instanceof TcpTransportServer server) {
        Set<String> options = options(server);
        if (options.stream().noneMatch(MONITOR_OPTION.asMatchPredicate())) {
          AcceptHook.install(
              connector, server, accepted -> filter(accepted, timeout.get(), options));
        }
      }
    }
  }

  private static Set<String> options(TcpTransportServer server) throws URISyntaxException {
    return URISupport.parseParameters(server.getBindLocation()).keySet();
  }

  /** A connector that was restarted or added later has no hook, but its clients may pause too. */
  public void connecting(ConnectionContext context) throws Exception {
    if (replicated
        && context.getConnection() instanceof TransportConnection connection
        && connection.getConnector() instanceof TransportConnector connector
        && PrivateMembers.boundServer(connector) instanceof TcpTransportServer server
        && server.getWireFormatFactory() instanceof OpenWireFormatFactory format
        && format.getMaxInactivityDuration() == STOCK.getMaxInactivityDuration()
        && options(server).stream().noneMatch(MONITOR_OPTION.asMatchPredicate())) {
      restoreOwnCheck(connection.getTransport());
    }
  }

  /** The monitor's timer keeps the negotiated period, but skips each check that comes too early. */
  private static void restoreOwnCheck(Transport transport) {
    InactivityMonitor monitor = transport.narrow(InactivityMonitor.class);
    if (monitor != null && monitor.isMonitorStarted()) { // a client can turn it off
      monitor.setReadCheckTime(STOCK.getMaxInactivityDuration());
    }
  }

  /** An {@code auto} connector also accepts other protocols, which have other monitors. */
  private static Transport filter(Transport accepted, Duration timeout, Set<String> options) {
    return accepted.narrow(InactivityMonitor.class) != null
            && accepted.getWireFormat() instanceof OpenWireFormat format
        ? new Handshake(accepted, format.getPreferedWireFormatInfo(), timeout, options)
        : accepted;
  }

  /** Sets one connection's timeouts, except those that its connector's URI or a program has set. */
  private static final class Handshake extends TransportFilter {

    private final WireFormatInfo offer;
    private final Duration timeout;
    private final Set<String> options;
    private volatile boolean shortened;

    Handshake(Transport next, WireFormatInfo offer, Duration timeout, Set<String> options) {
      super(next);
      this.offer = offer;
      this.timeout = timeout;
      this.options = options;
    }

    @Override
    public void start() throws Exception {
      if (offer.getMaxInactivityDuration() == STOCK.getMaxInactivityDuration()) {
        shortened = true;
        setInitialTimeouts();
        announce();
      }
      super.start();
    }

    /**
     * The client gets the offer's marshalled properties. The broker's monitor reads the
     * unmarshalled ones, and sends three keep-alives in each timeout.
     */
    private void announce() throws IOException {
      offer.setMaxInactivityDuration(timeout.toMillis());
      offer.beforeMarshall(getWireFormat());
      ByteSequence forClient = offer.getMarshalledProperties();
      offer.setMaxInactivityDuration(Math.min(timeout.toMillis(), 3 * KEEP_ALIVE_MILLIS));
      offer.setMarshalledProperties(forClient);
    }

    private void setInitialTimeouts() throws IOException {
      if (isStockDelay("InitalDelay", offer.getMaxInactivityDurationInitalDelay())) { // sic
        offer.setMaxInactivityDurationInitalDelay(INITIAL_DELAY_MILLIS);
        WireFormatNegotiator negotiator = narrow(WireFormatNegotiator.class);
        if (isStockDelay("negotiateTimeout", negotiator.getNegotiateTimeout())) {
          negotiator.setNegotiateTimeout(STOCK.getMaxInactivityDuration());
        }
      }
    }

    private boolean isStockDelay(String option, long millis) {
      return millis == STOCK.getMaxInactivityDurationInitalDelay()
          && options.stream().noneMatch(name -> name.endsWith(option));
    }

    @Override
    public void onCommand(Object command) {
      if (command instanceof WireFormatInfo && shortened) {
        restoreOwnCheck(this);
      }
      super.onCommand(command);
    }
  }
}
