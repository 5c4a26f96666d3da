package io.levee.activemq.lifecycle;

import static io.levee.activemq.lifecycle.Clients.connect;
import static io.levee.activemq.lifecycle.Clients.drain;
import static io.levee.activemq.lifecycle.Clients.receive;
import static io.levee.system.TestBroker.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.levee.BrokerSetups;
import io.levee.activemq.Logged;
import io.levee.system.Setups;
import io.levee.system.TestCluster;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import org.apache.activemq.broker.BrokerPlugin;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A node is deposed just after its election. Its ports stay open until its broker has started, so a
 * {@code failover:} client reconnects to it.
 */
@Timeout(300)
@Tag("slow")
final class ShortLeadershipTest {

  private static final Tripwire TRIPWIRE = new Tripwire();

  @TempDir private static Path root;
  @AutoClose private static TestCluster cluster;
  private static String url;
  private static volatile BrokerService brokerOfB;

  private final List<JMSException> errors = new CopyOnWriteArrayList<>();
  private Connection client;
  private Session session;

  @BeforeAll
  static void startCluster() throws Exception {
    cluster = BrokerSetups.cluster(root, "a", "b", "c");
    // Without c, so that the client stays with b while c leads.
    url =
        "failover:(%s,%s)?maxReconnectDelay=50"
            .formatted(cluster.node("a").url(), cluster.node("b").url());
    BrokerPlugin tripwire =
        next -> {
          brokerOfB = next.getBrokerService();
          return TRIPWIRE.installPlugin(next);
        };
    cluster.node("b").with(broker -> Setups.addPlugin(broker, tripwire));
    cluster.start();
    await()
        .atMost(LIMIT)
        .until(
            () -> cluster.nodes().stream().allMatch(node -> node.status().leaderId().isPresent()));
  }

  @BeforeEach
  void connectToA() throws Exception {
    cluster.admin().transfer("a", LIMIT);
    client = connect(url + "&jms.clientID=shop&jms.prefetchPolicy.durableTopicPrefetch=0");
    client.setExceptionListener(errors::add);
    session = client.createSession();
  }

  @AfterEach
  void disconnect() throws JMSException {
    client.close();
  }

  @Test
  void aSendIsStoredOnceByTheNextLeader() throws Exception {
    MessageProducer producer = session.createProducer(new ActiveMQQueue("sent"));
    producer.send(session.createTextMessage("before"));

    onDeposedLeader(() -> {
      producer.send(session.createTextMessage("during"));
      return null;
    });

    producer.send(session.createTextMessage("after"));
    assertThat(drain(url, "sent")).containsExactly("before", "during", "after");
  }

  @Test
  void aConsumerIsCreatedByTheNextLeader() throws Exception {
    Clients.send(url, "waiting", "kept");

    MessageConsumer consumer =
        onDeposedLeader(() -> session.createConsumer(new ActiveMQQueue("waiting")));

    assertThat(receive(consumer)).isEqualTo("kept");
  }

  @Test
  void aPullIsAnsweredByTheNextLeader() throws Exception {
    ActiveMQTopic topic = new ActiveMQTopic("pulled");
    MessageConsumer subscriber = session.createDurableSubscriber(topic, "all");
    session.createProducer(topic).send(session.createTextMessage("kept"));

    assertThat(onDeposedLeader(() -> receive(subscriber))).isEqualTo("kept");
  }

  /** Closing the consumer deletes its stored position. */
  @Test
  void aReplayIsClosedWithoutAnError() throws Exception {
    ActiveMQTopic topic = new ActiveMQTopic("log.news");
    String selector = "levee_from = 'beginning'";
    session.createProducer(topic).send(session.createTextMessage("kept"));
    MessageConsumer replay = session.createConsumer(topic, selector);
    assertThat(receive(replay)).isEqualTo("kept");

    MessageConsumer next =
        onDeposedLeader(() -> {
          replay.close();
          return session.createConsumer(topic, selector);
        });

    assertThat(receive(next)).isEqualTo("kept");
  }

  /** Makes a request of b, lets the client reconnect to it twice, and then makes a the leader. */
  private <T> T onDeposedLeader(Callable<T> call) throws Exception {
    // A transfer to a can elect b first, and that broker must not trip the wire.
    await().atMost(LIMIT).until(() -> brokerOfB == null || brokerOfB.isStopped());
    FutureTask<T> request = new FutureTask<>(call);
    CompletableFuture<Void> transferred = new CompletableFuture<>();
    CompletableFuture<Void> deposed =
        TRIPWIRE.arm(
            Tripwire.Point.PORTS_OPEN,
            () -> {
              transferred.get();
              await().atMost(LIMIT).until(() -> brokerOfB.getTotalConnections() > 0);
              session.createTemporaryQueue(); // waits for the client's replay
              Logged log = Logged.fromNowOn();
              cluster.admin().transfer("c", LIMIT);
              await().atMost(LIMIT).until(() -> log.has("Stopping the broker on node b"));
              long before = brokerOfB.getTotalConnections();
              new Thread(request).start();
              await()
                  .atMost(LIMIT)
                  .until(() -> !errors.isEmpty() || brokerOfB.getTotalConnections() >= before + 2);
            });
    try {
      cluster.admin().transfer("b", LIMIT);
    } finally {
      transferred.complete(null);
    }
    deposed.get();
    cluster.admin().transfer("a", LIMIT);

    T result = request.get();
    assertThat(errors).isEmpty();
    assertThat(drain(url, "ActiveMQ.DLQ")).isEmpty();
    return result;
  }
}
