package io.levee.activemq.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.levee.testkit.process.Ports;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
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
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.TransportConnection;
import org.apache.activemq.command.KeepAliveInfo;
import org.apache.activemq.command.Message;
import org.apache.activemq.transport.DefaultTransportListener;
import org.apache.activemq.transport.InactivityMonitor;
import org.apache.activemq.transport.Transport;
import org.apache.activemq.transport.WireFormatNegotiator;
import org.junit.jupiter.api.AfterEach;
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

  @AfterEach
  void stop() throws Exception {
    for (ActiveMQConnection connection : connections) {
      connection.close();
    }
    broker.stop();
  }

  @ParameterizedTest
  @CsvSource({
    // scheme, election timeout, connector's and client's options, client's timeout and delay,
    // broker's timeout
    "tcp,  1000,  '', '', 2000, 2000, 30000",
    "nio,  400,   '', '', 2000, 2000, 30000",
    "auto, 1000,  '', '', 2000, 2000, 30000",
    "tcp,  8000,  '', '', 12000, 10000, 30000",
    "tcp,  60000, '', '', 30000, 10000, 30000",
    "tcp,  1000,  ?wireFormat.maxInactivityDuration=30000, '', 30000, 10000, 30000",
    "tcp,  1000,  ?wireFormat.maxInactivityDuration=8000, '', 8000, 10000, 8000",
    "auto, 1000,  ?wireFormat.default.maxInactivityDuration=8000, '', 8000, 10000, 8000",
    "tcp,  1000,  ?wireFormat.maxInactivityDurationInitalDelay=10000, '', 2000, 10000, 30000",
    "tcp,  1000,  ?transport.useKeepAlive=false, '', 30000, 10000, 30000",
    "tcp,  1000,  '', ?wireFormat.maxInactivityDuration=9000, 2000, 2000, 9000",
    "tcp,  1000,  '', ?wireFormat.maxInactivityDuration=0, 0, 2000, 0"
  })
  void onlyTheClientsCheckIsShortenedAndSetValuesStay(
      String scheme,
      long election,
      String connectorOptions,
      String clientOptions,
      long clientTimeout,
      long clientDelay,
      long brokerTimeout)
      throws Exception {
    broker.setPersistent(false);
    start(scheme, connectorOptions, timeouts(election));

    InactivityMonitor client = monitor(connect(clientOptions).getTransport());

    assertThat(client.getReadCheckTime()).isEqualTo(clientTimeout);
    assertThat(client.getInitialDelayTime()).isEqualTo(clientDelay);
    List<TransportConnection> listed = broker.getTransportConnectors().get(0).getConnections();
    await().forever().until(() -> !listed.isEmpty()); // another thread lists it
    Transport accepted = listed.get(0).getTransport();
    assertThat(monitor(accepted).getReadCheckTime()).isEqualTo(brokerTimeout);
    assertThat(accepted.narrow(WireFormatNegotiator.class).getNegotiateTimeout()).isEqualTo(10_000);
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
    CountDownLatch keepAlives = new CountDownLatch(8); // 7 s, so past three checks of 2 s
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

  private static BrokerPlugin timeouts(long electionMillis) {
    return next ->
        new InactivityTimeouts(next, () -> Optional.of(Duration.ofMillis(electionMillis)));
  }

  private void start(String scheme, String options, BrokerPlugin... plugins) throws Exception {
    broker.setDataDirectoryFile(directory.toFile());
    broker.setUseJmx(false);
    broker.setUseShutdownHook(false);
    broker.setPlugins(plugins);
    broker.addConnector(scheme + "://127.0.0.1:" + port + options);
    broker.start();
  }

  private ActiveMQConnection connect(String options) throws JMSException {
    ActiveMQConnection connection =
        (ActiveMQConnection)
            new ActiveMQConnectionFactory("tcp://127.0.0.1:" + port + options).createConnection();
    connections.add(connection);
    connection.start();
    return connection;
  }

  private static InactivityMonitor monitor(Transport transport) {
    return transport.narrow(InactivityMonitor.class);
  }
}
