package io.levee.perf;

import io.levee.perf.work.Listeners;
import io.levee.system.ClusterBuilder;
import io.levee.system.TestCluster;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.store.kahadb.KahaDBPersistenceAdapter;

/** Takes a cluster of one node and a broker on KahaDB off their clients' network for a moment. */
final class Outages {

  private static final String MACHINE = ClusterBuilder.NODE_IDS.get(0);
  private static final int RECOMMENDED_URL_SECONDS = 4;

  /** A rare message delays the next keep-alive, which makes for the longest silence. */
  private static final long[] HANDLER_MILLIS = {0, 200, 3_100, 7_300};

  /** Their starts are spread over the default timeout, so an outage meets each phase of a check. */
  private static final int CONNECTIONS = 24;

  private static final long SPREAD_MILLIS = 10_000;

  private final NetworkScenario scenario;
  private final BrokerOptions brokers;
  private final List<Integer> lengths;

  private record Group(String name, Listeners listeners) {
    Group(String name, String url) {
      this(name, new Listeners(url));
    }
  }

  /** {@code lengths} are in seconds. The verdicts go to {@code scenario}. */
  Outages(NetworkScenario scenario, BrokerOptions brokers, List<Integer> lengths) {
    this.scenario = scenario;
    this.brokers = brokers;
    this.lengths = lengths;
  }

  void measure(Workplace workplace) throws Exception {
    ClusterBuilder node =
        brokers.replicated(workplace.fresh("levee")).singleNode().adapter("allowPlaintext", true);
    ClusterBuilder control =
        brokers.single(workplace.fresh("kahadb")).otherAdapter(KahaDBPersistenceAdapter.class);
    try (TestCluster levee = scenario.onMachines(node, workplace).build();
        TestCluster kahaDb = scenario.onMachines(control, workplace).build()) {
      try {
        levee.launch();
        kahaDb.launch();
        measure(levee, kahaDb);
      } catch (Exception e) {
        BrokerOptions.printLogs(levee);
        BrokerOptions.printLogs(kahaDb);
        throw e;
      }
    }
  }

  private void measure(TestCluster levee, TestCluster kahaDb) throws Exception {
    List<Group> defaults =
        List.of(
            new Group("tcp", levee.urls()),
            new Group("failover", "failover:(" + levee.urls() + ")"),
            new Group("kahadb_tcp", kahaDb.urls()),
            new Group("kahadb_failover", "failover:(" + kahaDb.urls() + ")"));
    List<Group> recommended =
        List.of(
            new Group("tuned", RecommendedUrl.of(levee, "tcp")),
            new Group("tuned_tls", RecommendedUrl.of(levee, "ssl")));
    List<Group> all = new ArrayList<>(defaults);
    all.addAll(recommended);
    try {
      connect(all);
      interrupt(lengths.stream().filter(each -> each <= RECOMMENDED_URL_SECONDS).toList());
      recommended.forEach(this::finish);
      interrupt(lengths.stream().filter(each -> each > RECOMMENDED_URL_SECONDS).toList());
      defaults.forEach(this::finish);
    } finally {
      all.forEach(group -> group.listeners().close());
    }
    scenario.atMost("dead_letters", deadLetters(levee), 0, "messages");
    scenario.atMost("kahadb_dead_letters", deadLetters(kahaDb), 0, "messages");
  }

  private static void connect(List<Group> groups) throws JMSException, InterruptedException {
    for (int number = 0; number < CONNECTIONS; number++) {
      for (Group group : groups) {
        group.listeners().add(HANDLER_MILLIS[number % HANDLER_MILLIS.length]);
      }
      Thread.sleep(SPREAD_MILLIS / CONNECTIONS);
    }
  }

  private void interrupt(List<Integer> outages) throws Exception {
    for (int seconds : outages) {
      Scenario.print("An outage of %d s", seconds);
      scenario.network.unplug(MACHINE);
      try {
        Thread.sleep(seconds * 1_000L);
      } finally {
        scenario.network.plugIn(MACHINE);
      }
      // TCP doubles its wait between retransmissions, so it can stay silent for as long again.
      Thread.sleep(seconds * 1_000L + 3_000);
    }
  }

  private void finish(Group group) {
    scenario.atLeast(group.name() + "_handled", group.listeners().handled(), 1, "messages");
    scenario.atMost(group.name() + "_disconnects", group.listeners().disconnects(), 0, "times");
    group.listeners().close();
  }

  private static int deadLetters(TestCluster broker) throws JMSException {
    try (Connection connection = new ActiveMQConnectionFactory(broker.urls()).createConnection()) {
      connection.start();
      Session session = connection.createSession();
      Enumeration<?> letters =
          session.createBrowser(session.createQueue("ActiveMQ.DLQ")).getEnumeration();
      return Collections.list(letters).size();
    }
  }
}
