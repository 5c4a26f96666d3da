package io.levee.activemq.lifecycle;

import static io.levee.system.TestBroker.LIMIT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.levee.Checkout;
import io.levee.system.TestCluster;
import jakarta.jms.Connection;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.network.NetworkConnector;
import org.apache.xbean.spring.context.ResourceXmlApplicationContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.core.io.ByteArrayResource;

/** Runs the manual's recipe for joining two clusters, with only its addresses replaced. */
@Tag("slow")
@Tag("harnesses")
final class JoinedClustersTest {

  private static final String QUEUE = "orders";
  private static final int COUNT = 100;
  private static final int PER_VISIT = 10;

  private final List<String> received = new ArrayList<>();

  @Test
  void waitingMessagesFollowAConsumerBackAndForth(@TempDir Path root) throws Exception {
    try (TestCluster east = new TestCluster(root, "east1", "east2", "east3");
        TestCluster west = new TestCluster(root, "west1", "west2", "west3")) {
      join(east, west);
      join(west, east);
      List<String> sent = IntStream.range(0, COUNT).mapToObj(Integer::toString).toList();
      Clients.send(url(east), QUEUE, sent.toArray(String[]::new));

      visit(west, east);
      visit(east, west);
      visit(west, east);
      west.admin().transfer(west.standbys().get(0).id(), LIMIT);
      visit(east, west);
      visit(west, east);

      received.addAll(Clients.drain(url(west), QUEUE));
      assertThat(received).isEqualTo(sent);
    }
  }

  /** Consumes a few messages, and stays until all others have crossed the bridge. */
  private void visit(TestCluster here, TestCluster there) throws Exception {
    try (Connection connection = Clients.connect(url(here))) {
      Session session = connection.createSession(Session.SESSION_TRANSACTED);
      MessageConsumer consumer = session.createConsumer(new ActiveMQQueue(QUEUE));
      for (int i = 0; i < PER_VISIT; i++) {
        received.add(Clients.receive(consumer));
      }
      session.commit();
      await().atMost(LIMIT).until(() -> stored(there) == 0);
      assertThat(stored(here)).isEqualTo(COUNT - received.size());
    }
  }

  private static int stored(TestCluster cluster) throws Exception {
    BrokerService leader = cluster.awaitLeader().service();
    return leader.getDestination(new ActiveMQQueue(QUEUE)).getMessageStore().getMessageCount();
  }

  private static String url(TestCluster cluster) {
    return cluster.url() + "?maxReconnectDelay=100";
  }

  private static void join(TestCluster cluster, TestCluster other) throws Exception {
    String xml =
        """
        <beans xmlns="http://www.springframework.org/schema/beans"
               xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
               xsi:schemaLocation="
                 http://www.springframework.org/schema/beans
                 http://www.springframework.org/schema/beans/spring-beans.xsd
                 http://activemq.apache.org/schema/core
                 http://activemq.apache.org/schema/core/activemq-core.xsd">
          <broker xmlns="http://activemq.apache.org/schema/core" brokerName="recipe" start="false"
                  persistent="false" useJmx="false">%s</broker>
        </beans>
        """
            .formatted(recipeFor(other));
    cluster.each(node -> node.with(broker -> apply(xml, broker))).start();
  }

  private static String recipeFor(TestCluster other) throws IOException {
    String page = Files.readString(Checkout.file("docs/operate/replication.md"));
    String recipe = page.split("## Join several clusters", 2)[1].split("```(xml)?", 3)[1];
    for (int i = 0; i < other.nodes().size(); i++) {
      String printed = "tcp://west" + (i + 1) + ":61616";
      assertThat(recipe).contains(printed);
      recipe = recipe.replace(printed, other.nodes().get(i).url());
    }
    return recipe;
  }

  /** Each node keeps its own name, by which a bridge finds its local broker in this shared JVM. */
  private static void apply(String xml, BrokerService broker) throws Exception {
    try (var beans =
        new ResourceXmlApplicationContext(new ByteArrayResource(xml.getBytes(UTF_8)))) {
      BrokerService printed = beans.getBean(BrokerService.class);
      broker.setDestinationPolicy(printed.getDestinationPolicy());
      for (NetworkConnector connector : printed.getNetworkConnectors()) {
        printed.removeNetworkConnector(connector);
        broker.addNetworkConnector(connector);
      }
    }
  }
}
