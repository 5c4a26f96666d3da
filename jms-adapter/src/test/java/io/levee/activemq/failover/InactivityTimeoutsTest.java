package io.levee.activemq.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.levee.testkit.process.Ports;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.BrokerFilter;
import org.apache.activemq.broker.BrokerPlugin;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.TransportConnection;
import org.apache.activemq.broker.TransportConnector;
import org.apache.activemq.command.ConnectionInfo;
import org.apache.activemq.command.KeepAliveInfo;
import org.apache.activemq.command.Message;
import org.apache.activemq.transport.DefaultTransportListener;
import org.apache.activemq.transport.InactivityMonitor;
import org.apache.activemq.transport.Transport;
import org.apache.activemq.transport.WireFormatNegotiator;
import org.apache.activemq.transport.tcp.TcpTransportServer;
import org.apache.activemq.util.IntrospectionSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(180)
final class InactivityTimeoutsTest {

  private final BrokerService broker = new BrokerService();
  private final List<ActiveMQConnection> connections = new ArrayList<>();
  private final int port = Ports.free();

  @TempDir Path directory;

  @BeforeEach
  void turnJmxOff() {
    broker.setUseJmx(false);
  }

  @AfterEach
  void stop() throws Exception {
    for (ActiveMQConnection connection : connections) {
      connection.close();
    }
    broker.stop();
  }

  @ParameterizedTest
  @CsvSource({
    // scheme, announced timeout, connector's and client's options, client's timeout and delay,
    // broker's timeout, limit for the handshake and period of keep-alives
    "tcp,  10000, '', '', 10000, 2000, 30000, 30000, 500",
    "nio,  2000,  '', '', 2000, 2000, 30000, 30000, 500",
    "auto, 10000, '', '', 10000, 2000, 30000, 30000, 500",
    "tcp,  10000, ?wireFormat.maxInactivityDuration=30000, '', 30000, 10000, 30000, 10000, 10000",
    "tcp,  2000,  ?wireFormat.maxInactivityDuration=8000, '', 8000, 10000, 8000, 10000, 2666",
    "auto, 2000,  ?wireFormat.default.maxInactivityDuration=8000, '', 8000, 10000, 8000, 10000, 2666",
    "tcp,  2000,  ?wireFormat.maxInactivityDurationInitalDelay=10000, '', 2000, 10000, 30000, 10000, 500",
    "tcp,  10000, ?transport.negotiateTimeout=10000, '', 10000, 2000, 30000, 10000, 500",
    "tcp,  10000, ?transport.useKeepAlive=false, '', 30000, 10000, 30000, 10000, 10000",
    "tcp,  2000,  '', ?wireFormat.maxInactivityDuration=9000, 2000, 2000, 30000, 30000, 500",
    "tcp,  30000, '', ?wireFormat.maxInactivityDuration=4000, 4000, 2000, 30000, 30000, 500",
    "tcp,  10000, '', ?wireFormat.maxInactivityDuration=0, 0, 2000, 0, 30000, 0"
  })
  void onlyTheClientsCheckIsShortenedAndSetValuesStay(
      String scheme,
      long announced,
      String connectorOptions,
      String clientOptions,
      long clientTimeout,
      long clientDelay,
      long brokerTimeout,
      long handshakeLimit,
      long keepAlive)
      throws Exception {
    broker.setPersistent(false);
    start(scheme, connectorOptions, timeouts(announced));

    InactivityMonitor client = monitor(connect(clientOptions).getTransport());

    assertThat(client.getReadCheckTime()).isEqualTo(clientTimeout);
    assertThat(client.getInitialDelayTime()).isEqualTo(clientDelay);
    List<TransportConnection> listed = broker.getTransportConnectors().get(0).getConnections();
    await()
        .forever()
        .until(() -> listed.stream().anyMatch(each -> each.getRemoteWireFormatInfo() != null));
    Transport accepted = listed.get(0).getTransport();
    assertThat(monitor(accepted).getReadCheckTime()).isEqualTo(brokerTimeout);
    assertThat(accepted.narrow(WireFormatNegotiator.class).getNegotiateTimeout())
        .isEqualTo(handshakeLimit);
    assertThat(monitor(accepted).getWriteCheckTime()).isEqualTo(keepAlive);
    assertThat(broker.getTransportConnectors().get(0).getServer())
        .isInstanceOf(TcpTransportServer.class);
  }

  /** With JMX, the broker replaces each connector as it starts it. */
  @Test
  void aManagedConnectorAnnouncesItAndKeepsItsServer() throws Exception {
    broker.setPersistent(false);
    broker.setUseJmx(true);
    broker.getManagementContext().setCreateConnector(false);
    start("tcp", "", timeouts(10_000));

    assertThat(monitor(connect("").getTransport()).getReadCheckTime()).isEqualTo(10_000);
    assertThat(broker.getTransportConnectors().get(0).getServer())
        .isInstanceOf(TcpTransportServer.class);
  }

  @Test
  void aConnectorThatIsStartedByHandAnnouncesIt() throws Exception {
    broker.setPersistent(false);
    TransportConnector connector = broker.addConnector("tcp://127.0.0.1:" + port);
    boolean byHand = IntrospectionSupport.setProperty(connector, "autoStart", false); // not in 6.1
    start(timeouts(10_000));
    if (byHand) {
      connector.start();
    }

    assertThat(monitor(connect("").getTransport()).getReadCheckTime()).isEqualTo(10_000);
  }

  @ParameterizedTest
  @CsvSource({"'', 30000", "?wireFormat.maxInactivityDuration=30000, 4000"})
  void aRestartedConnectorStillLetsAClientPause(String options, long brokerTimeout)
      throws Exception {
    broker.setPersistent(false);
    start("tcp", options, timeouts(10_000));
    TransportConnector connector = broker.getTransportConnectors().get(0);
    connector.setUri(URI.create("tcp://127.0.0.1:" + port + options)); // as in an XML file
    connector.stop();
    connector.start();

    connect("?wireFormat.maxInactivityDuration=4000").start();

    await().until(() -> !connector.getConnections().isEmpty());
    assertThat(monitor(connector.getConnections().get(0).getTransport()).getReadCheckTime())
        .isEqualTo(brokerTimeout);
  }

  /** Without its monitor, a client is as silent as a paused one. */
  @Tag("slow")
  @Test
  void aSilentClientStaysAndABlockedSendGetsKeepAlives() throws Exception {
    CountDownLatch unblock = new CountDownLatch(1);
    broker.setPersistent(false);
    start("tcp", "", timeouts(1000), next -> blockSends(next, unblock));
    ActiveMQConnection silent = connect("?useInactivityMonitor=false");
    ActiveMQConnection blocked = connect("?useInactivityMonitor=false");
    CountDownLatch keepAlives = new CountDownLatch(10); // 5 s, so past the delay and three checks
    blocked.addTransportListener(
        new DefaultTransportListener() {
          @Override
          public void onCommand(Object command) {
            if (command instanceof KeepAliveInfo) {
              keepAlives.countDown();
            }
          }
        });
    FutureTask<Void> send = new FutureTask<>(() -> send(blocked));
    new Thread(send).start();

    try {
      keepAlives.await();
    } finally {
      unblock.countDown();
    }

    send.get();
    send(silent);
    assertThat(List.of(silent, blocked)).noneMatch(ActiveMQConnection::isTransportFailed);
  }

  private static Broker blockSends(Broker next, CountDownLatch unblock) {
    return new BrokerFilter(next) {
      @Override
      public void send(ProducerBrokerExchange exchange, Message message) throws Exception {
        unblock.await();
        super.send(exchange, message);
      }
    };
  }

  private static Void send(ActiveMQConnection connection) throws JMSException {
    Session session = connection.createSession();
    session.createProducer(session.createQueue("orders")).send(session.createMessage());
    return null;
  }

  private static BrokerPlugin timeouts(long millis) {
    InactivityTimeouts timeouts =
        new InactivityTimeouts(() -> Optional.of(Duration.ofMillis(millis)));
    return below ->
        new BrokerFilter(below) {
          @Override
          public void start() throws Exception {
            super.start();
            timeouts.start(getBrokerService());
          }

          @Override
          public void addConnection(ConnectionContext context, ConnectionInfo info)
              throws Exception {
            timeouts.connecting(context);
            super.addConnection(context, info);
          }
        };
  }

  private void start(String scheme, String options, BrokerPlugin... plugins) throws Exception {
    broker.addConnector(scheme + "://127.0.0.1:" + port + options);
    start(plugins);
  }

  private void start(BrokerPlugin... plugins) throws Exception {
    broker.setDataDirectoryFile(directory.toFile());
    broker.setUseShutdownHook(false);
    broker.setPlugins(plugins);
    broker.start();
  }

  private ActiveMQConnection connect(String options) throws JMSException {
    ActiveMQConnection connection =
        (ActiveMQConnection)
            new ActiveMQConnectionFactory("tcp://127.0.0.1:" + port + options).createConnection();
    connections.add(connection);
    // The handshake is complete, and the client has sent no command.
    await().pollInterval(Duration.ofMillis(5)).until(() -> connection.getBrokerInfo() != null);
    return connection;
  }

  private static InactivityMonitor monitor(Transport transport) {
    return transport.narrow(InactivityMonitor.class);
  }
}
