package io.levee.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.levee.activemq.BrokerSupervisor;
import io.levee.leveldb.cluster.Cluster;
import io.levee.store.cluster.ClusterAdmin;
import io.levee.store.cluster.ClusterOptions;
import io.levee.testkit.process.Ports;
import io.micrometer.core.instrument.MeterRegistry;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Properties;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.broker.BrokerService;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.jms.JmsException;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.mock.env.MockEnvironment;

@Timeout(300)
@Tag("slow")
final class ReplicatedApplicationTest {

  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private final ApplicationContextRunner bare =
      new ApplicationContextRunner()
          .withUserConfiguration(LeveeAutoConfigurationTest.Application.class)
          .withPropertyValues("spring.jms.template.receive-timeout=120s");

  @TempDir Path directory;

  private static String freeAddress() {
    return "127.0.0.1:" + Ports.free();
  }

  private ApplicationContextRunner node(String id, String peers) {
    return bare.withPropertyValues(
        "levee.directory=" + directory.resolve(id),
        "levee.node-id=" + id,
        "levee.peers=" + peers,
        "levee.election-timeout-millis=3000",
        "levee.broker.name=" + id);
  }

  private static Health health(ApplicationContext context) {
    return context.getBean("leveeHealthIndicator", HealthIndicator.class).health();
  }

  private static double role(ApplicationContext context, String role) {
    MeterRegistry meters = context.getBean(MeterRegistry.class);
    return meters.get("levee.replica.role").tag("role", role).gauge().value();
  }

  private static boolean isActive(ApplicationContext context) {
    return context.getBean(BrokerSupervisor.class).activeBroker().isPresent();
  }

  private static void transfer(String peers, ApplicationContext to) throws InterruptedException {
    BrokerSupervisor supervisor = to.getBean(BrokerSupervisor.class);
    try (ClusterAdmin admin = Cluster.admin(ClusterOptions.of(peers))) {
      admin.transfer(supervisor.replicaStatus().orElseThrow().nodeId(), PATIENCE);
    }
    assertThat(supervisor.awaitActive(PATIENCE)).isPresent();
  }

  @Test
  void instancesStartAsStandbysAndKeepTheirMessagesOverFailovers() {
    String peers = "a=" + freeAddress() + ",b=" + freeAddress();
    String connectorA = "tcp://" + freeAddress();
    String connectorB = "tcp://" + freeAddress();
    String url =
        "spring.activemq.broker-url=failover:(%s,%s)?maxReconnectDelay=50"
            .formatted(connectorA, connectorB);
    node("a", peers)
        .withPropertyValues(url, "levee.broker.connectors=" + connectorA)
        .run(a -> {
          assertThat(a).doesNotHaveBean(BrokerService.class);
          assertThat(health(a).getStatus()).isEqualTo(Status.OUT_OF_SERVICE);
          node("b", peers)
              .withPropertyValues(url, "levee.broker.connectors=" + connectorB)
              .run(b -> failOverAndBack(peers, a, b));
        });
  }

  private static void failOverAndBack(String peers, ApplicationContext a, ApplicationContext b)
      throws InterruptedException {
    a.getBean(JmsTemplate.class).convertAndSend("orders", "3 apples");
    await().atMost(PATIENCE).until(() -> isActive(a) || isActive(b));
    ApplicationContext leader = isActive(a) ? a : b;
    ApplicationContext standby = isActive(a) ? b : a;
    // The standby may not have heard of the leader yet.
    await()
        .atMost(PATIENCE)
        .untilAsserted(() -> {
          assertThat(health(leader).getDetails())
              .containsEntry("role", "LEADER")
              .containsKey("diskBytes");
          assertThat(health(standby).getStatus()).isEqualTo(Status.UP);
          assertThat(role(standby, "follower")).isOne();
        });

    transfer(peers, standby);
    await().atMost(PATIENCE).untilAsserted(() -> assertThat(role(standby, "leader")).isOne());
    transfer(peers, leader);

    assertThat(standby.getBean(JmsTemplate.class).receiveAndConvert("orders"))
        .isEqualTo("3 apples");
    leader.getBean(BrokerSupervisor.class).close();
    assertThat(health(leader).getStatus()).isEqualTo(Status.DOWN);
  }

  /** Collects the orders. */
  static final class Orders {
    final BlockingQueue<String> received = new LinkedBlockingQueue<>();

    @JmsListener(destination = "orders")
    void receive(String order) {
      received.add(order);
    }
  }

  private ApplicationContextRunner listening(String id, String peers, String... connectors) {
    return node(id, peers)
        .withBean(Orders.class)
        .withPropertyValues(
            "levee.election-timeout-millis=1000",
            "levee.broker.connectors=" + connectors[0],
            "spring.lifecycle.timeout-per-shutdown-phase=1h", // would hide a listener that hangs
            "spring.activemq.broker-url=failover:(%s)?maxReconnectDelay=50&jms.auditDepth=12345"
                .formatted(String.join(",", connectors)));
  }

  /** A call that hangs fails this test by its timeout. */
  @Test
  @Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void withoutALeaderAnInstanceStartsReportsItsHealthAndStops() {
    listening("alone", "alone=" + freeAddress() + ",x=" + freeAddress(), "tcp://" + freeAddress())
        .withPropertyValues("spring.jms.cache.enabled=false", "spring.jms.client-id=orders")
        .run(alone -> {
          assertReportsNoLeader(alone);
          assertThat(alone.getBean(ActiveMQConnectionFactory.class).getAuditDepth())
              .isEqualTo(12345);
          gainAndLoseALeader();
        });
  }

  private void gainAndLoseALeader() {
    String peers = "a=" + freeAddress() + ",b=" + freeAddress();
    String connectorA = "tcp://" + freeAddress();
    String connectorB = "tcp://" + freeAddress();
    AtomicReference<Future<?>> lateSend = new AtomicReference<>();
    listening("a", peers, connectorA, connectorB)
        .run(a -> {
          Future<?> earlySend = send(a, "3 apples");
          assertReportsNoLeader(a);
          listening("b", peers, connectorB, connectorA)
              .withPropertyValues("spring.jms.listener.auto-startup=false")
              .run(b -> {
                earlySend.get();
                assertThat(a.getBean(Orders.class).received.take()).isEqualTo("3 apples");
              });
          await().atMost(PATIENCE).until(() -> !isActive(a));
          lateSend.set(send(a, "2 pears"));
          assertReportsNoLeader(a);
        });
    assertThatThrownBy(lateSend.get()::get).hasCauseInstanceOf(JmsException.class);
  }

  /** Returns once the send has got its connection, which it then blocks. */
  private static Future<?> send(ApplicationContext context, String order) {
    JmsTemplate jms = context.getBean(JmsTemplate.class);
    FutureTask<Void> send = new FutureTask<>(() -> jms.convertAndSend("orders", order), null);
    Thread thread = new Thread(send);
    thread.setDaemon(true);
    thread.start();
    await()
        .atMost(PATIENCE)
        .until(() ->
            Stream.of(thread.getStackTrace())
                .anyMatch(
                    frame -> frame.getClassName().startsWith("org.apache.activemq.transport.")));
    return send;
  }

  private static void assertReportsNoLeader(ApplicationContext context) {
    await()
        .atMost(PATIENCE)
        .untilAsserted(
            () -> assertThat(health(context).getStatus()).isEqualTo(Status.OUT_OF_SERVICE));
    Health jms = context.getBean("jmsHealthContributor", HealthIndicator.class).health();
    assertThat(jms.getDetails()).isNotEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "failover:(tcp://a:1,nio+ssl://b:1)|failover:(tcp://a:1?connectionTimeout=1000,nio+ssl://b:1?connectionTimeout=1000)",
        "failover:(tcp://a:1?soTimeout=9,tcp://b:1)?randomize=false|failover:(tcp://a:1?soTimeout=9&connectionTimeout=1000,tcp://b:1?connectionTimeout=1000)?randomize=false",
        "failover:(tcp://a:1,tcp://b:1)?nested.connectionTimeout=9000|''",
        "failover:(tcp://a:1?connectionTimeout=9000,tcp://b:1)|''",
        "failover:(tcp://a:1,http://b:1)|''",
        "tcp://balancer:1|''"
      })
  void theUrlGetsAConnectTimeoutUnlessItHasOne(String url, String changed) {
    MockEnvironment environment =
        new MockEnvironment().withProperty(BrokerConnection.BROKER_URL, url);

    assertThat(BrokerConnection.clusterUrl(environment))
        .isEqualTo(changed.isEmpty() ? url : changed);
  }

  @Test
  void aClientThatCannotReachTheLeaderIsReported() {
    String nowhere = "failover:(tcp://" + freeAddress() + ")";
    node("a", "a=" + freeAddress())
        .withBean(Orders.class)
        .withPropertyValues("spring.activemq.broker-url=" + nowhere)
        .run(a -> {
          await()
              .atMost(PATIENCE)
              .until(() -> health(a).getDetails().toString().contains("cannot reach the leader"));

          ActiveMQConnectionFactory limited =
              ClusterConnectionFactory.copyOf(
                  new ActiveMQConnectionFactory(nowhere + "?startupMaxReconnectAttempts=6"),
                  a.getBean(ClusterConnections.class));
          try (Connection connection = limited.createConnection()) {
            assertThatThrownBy(connection::start).isInstanceOf(JMSException.class);
          }
        });
  }

  @Test
  void withoutABrokerUrlTheStartFailsAndNamesTheProperty() {
    node("a", "a=" + freeAddress() + ",b=" + freeAddress())
        .run(context ->
            assertThat(context)
                .getFailure()
                .rootCause()
                .hasMessageContaining("Set spring.activemq.broker-url"));
  }

  /** The example's hosts are replaced by loopback, and its key store does not exist here. */
  @Test
  void theExampleOfTheManualReachesTheNode() throws IOException {
    String manual = Files.readString(Path.of("../../docs/embed/spring-boot.md"));
    String section = manual.substring(manual.indexOf("## Replication"));
    Properties example = new Properties();
    example.load(new StringReader(section.split("```", -1)[1].replaceAll("mq(\\d)", "127.0.0.$1")));
    example.setProperty("levee.directory", directory.toString());
    example.setProperty("levee.peers", "a=" + freeAddress());
    example.setProperty("KEY_STORE_PASSWORD", "secret");
    example.setProperty("TRUST_STORE_PASSWORD", "secret");

    bare.withPropertyValues(
            example.entrySet().stream().map(Object::toString).toArray(String[]::new))
        .run(context -> assertThat(context).getFailure().hasMessageContaining("a.p12"));
  }
}
