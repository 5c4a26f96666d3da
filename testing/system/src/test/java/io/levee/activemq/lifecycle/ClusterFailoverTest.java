package io.levee.activemq.lifecycle;

import static io.levee.activemq.lifecycle.Clients.connect;
import static io.levee.activemq.lifecycle.Clients.drain;
import static io.levee.activemq.lifecycle.Clients.receive;
import static io.levee.system.TestBroker.LIMIT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Collections.nCopies;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.levee.Branches;
import io.levee.BrokerSetups;
import io.levee.Checkout;
import io.levee.Jms;
import io.levee.activemq.Logged;
import io.levee.activemq.lifecycle.Tripwire.Point;
import io.levee.cli.Levee;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreBackup;
import io.levee.leveldb.StoreOptions;
import io.levee.store.Destination;
import io.levee.store.cluster.ReplicaRole;
import io.levee.system.Setups;
import io.levee.system.TestBroker;
import io.levee.system.TestCluster;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.TransactionRolledBackException;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.apache.activemq.ScheduledMessage;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.command.XATransactionId;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Three brokers in one JVM, and stock {@code failover:} clients over TCP. */
@Timeout(300)
@Tag("slow")
final class ClusterFailoverTest {

  private static final MBeanServer JMX = ManagementFactory.getPlatformMBeanServer();
  private static final Tripwire TRIPWIRE = new Tripwire();
  private static final Map<String, BrokerService> NEWEST_BROKERS = new ConcurrentHashMap<>();

  @TempDir private static Path root;
  @AutoClose private static TestCluster cluster;
  private static String url;

  @BeforeAll
  static void startCluster() throws Exception {
    cluster =
        BrokerSetups.cluster(root, "a", "b", "c")
            .each(node ->
                node.with(broker -> Setups.addPlugin(broker, TRIPWIRE))
                    .with(broker -> NEWEST_BROKERS.put(node.id(), broker))
                    .withLevee(levee -> levee.setAllowJmxAdmin(true)));
    url = cluster.url() + "?maxReconnectDelay=50";
    cluster.start().awaitLeader();
  }

  private static ObjectName mbean(TestBroker node, String service) throws Exception {
    return new ObjectName(
        "org.apache.activemq:type=Broker,brokerName=node-%s,service=%s"
            .formatted(node.id(), service));
  }

  private static void transferTo(TestBroker next) throws Exception {
    cluster.admin().transfer(next.id(), LIMIT);
    next.service();
  }

  /** Deposes the leader while a request is at {@code point}. */
  private static CompletableFuture<Void> deposeAt(Point point) {
    TestBroker next = cluster.standbys().get(0);
    return TRIPWIRE.arm(point, () -> transferTo(next));
  }

  private static Xid xid(String name) {
    XATransactionId xid = new XATransactionId();
    xid.setFormatId(1);
    xid.setGlobalTransactionId(name.getBytes(UTF_8));
    xid.setBranchQualifier(new byte[] {1});
    return xid;
  }

  private static XAResource sendInBranch(XAConnection connection, Xid xid, String queue)
      throws Exception {
    XASession session = connection.createXASession();
    session.getXAResource().start(xid, XAResource.TMNOFLAGS);
    session.createProducer(new ActiveMQQueue(queue)).send(session.createTextMessage("in branch"));
    session.getXAResource().end(xid, XAResource.TMSUCCESS);
    return session.getXAResource();
  }

  private static XAConnection connectXa() throws JMSException {
    return new ActiveMQXAConnectionFactory(url).createXAConnection();
  }

  private static long batches() throws Exception {
    return cluster.awaitLeader().adapter().metrics().orElseThrow().status().writes();
  }

  private static List<String> numbers(int count) {
    return IntStream.range(0, count).mapToObj(Integer::toString).toList();
  }

  @Test
  void aCorrectionAndARemovalOnTheLeaderHoldOnTheNext() throws Exception {
    Path store = cluster.awaitLeader().directory();
    Clients.send(url, "retired.a", "wrong");
    Clients.send(url, "retired.b", "unwanted");
    try (Connection client = connect(url + "&jms.clientID=gone")) {
      client.createSession().createDurableSubscriber(new ActiveMQTopic("retired"), "all").close();
    }

    for (String edit :
        List.of(
            "move DIR retired.a --to corrected --all --body right",
            "remove DIR queue://retired.>",
            "remove DIR topic://retired --subscription gone:all")) {
      Levee.run(Levee.words(edit + " --online --yes", store)).assertDone();
    }
    transferTo(cluster.standbys().get(0));

    assertThat(drain(url, "corrected")).containsExactly("right");
    assertThat(Levee.run("stats", cluster.awaitLeader().directory()).assertDone().text())
        .contains("corrected")
        .doesNotContain("retired.a", "retired.b", "gone:all");
  }

  @Test
  void everythingStoredFailsOverAndTheDeposedLeaderCanLeadAgain() throws Exception {
    TestBroker first = cluster.awaitLeader();
    ActiveMQTopic prices = new ActiveMQTopic("prices");
    Xid branch = xid("prepared");
    try (XAConnection manager = connectXa()) {
      sendInBranch(manager, branch, "booked").prepare(branch);
    }
    Clients.send(url, "orders", "consumed", "waiting");
    try (Connection client = connect(url + "&jms.clientID=shop")) {
      Session session = client.createSession();
      session.createDurableSubscriber(prices, "all").close();
      session.createProducer(prices).send(session.createTextMessage("price"));
      session.createProducer(new ActiveMQTopic("log.news")).send(session.createTextMessage("news"));
      try (MessageConsumer orders = session.createConsumer(new ActiveMQQueue("orders"))) {
        assertThat(receive(orders)).isEqualTo("consumed");
      }
      Message job = session.createTextMessage("tick");
      job.setLongProperty(ScheduledMessage.AMQ_SCHEDULED_PERIOD, 500);
      job.setIntProperty(ScheduledMessage.AMQ_SCHEDULED_REPEAT, 5);
      session.createProducer(new ActiveMQQueue("ticks")).send(job);

      transferTo(cluster.standbys().get(0));

      assertThat(receive(session.createDurableSubscriber(prices, "all"))).isEqualTo("price");
      MessageConsumer replay =
          session.createConsumer(new ActiveMQTopic("log.news"), "levee_from = 'beginning'");
      assertThat(receive(replay)).isEqualTo("news");
      MessageConsumer ticks = session.createConsumer(new ActiveMQQueue("ticks"));
      for (int fired = 0; fired < 6; fired++) {
        assertThat(receive(ticks)).isEqualTo("tick");
      }
    }
    assertThat(drain(url, "booked")).isEmpty();
    try (XAConnection manager = connectXa()) {
      XAResource resource = manager.createXASession().getXAResource();
      assertThat(resource.recover(XAResource.TMSTARTRSCAN)).containsExactly(branch);
      resource.commit(branch, false);
    }

    transferTo(first);

    assertThat(drain(url, "orders")).containsExactly("waiting");
    assertThat(drain(url, "booked")).containsExactly("in branch");
    assertThat(drain(url, "ticks")).isEmpty();
  }

  /** After the send, the message is on a majority and the client does not know it. */
  @ParameterizedTest
  @EnumSource(names = {"BEFORE_SEND", "AFTER_SEND"})
  void aSendWithoutReplyIsRepeatedAndStoredOnce(Point point) throws Exception {
    List<JMSException> errors = new CopyOnWriteArrayList<>();
    try (Connection client = connect(url)) {
      client.setExceptionListener(errors::add);
      Session session = client.createSession();
      MessageProducer producer = session.createProducer(new ActiveMQQueue("once"));
      CompletableFuture<Void> deposed = deposeAt(point);
      producer.send(session.createTextMessage("first"));
      assertThat(deposed).succeedsWithin(LIMIT);
      producer.send(session.createTextMessage("second"));
    }
    assertThat(errors).isEmpty();
    assertThat(drain(url, "once")).containsExactly("first", "second");
  }

  @Test
  void aSubscriptionWithoutReplyIsMadeOnTheNextLeader() throws Exception {
    ActiveMQTopic topic = new ActiveMQTopic("late");
    try (Connection client = connect(url + "&jms.clientID=late")) {
      Session session = client.createSession();
      CompletableFuture<Void> deposed = deposeAt(Point.BEFORE_SUBSCRIBE);
      session.createDurableSubscriber(topic, "all").close();
      assertThat(deposed).succeedsWithin(LIMIT);
      session.createProducer(topic).send(session.createTextMessage("kept"));

      assertThat(receive(session.createDurableSubscriber(topic, "all"))).isEqualTo("kept");
    }
  }

  @Test
  void aLocalCommitWithoutReplyIsReportedAsInDoubtByTheClient() throws Exception {
    try (Connection client = connect(url)) {
      Session session = client.createSession(Session.SESSION_TRANSACTED);
      session.createProducer(new ActiveMQQueue("local")).send(session.createTextMessage("lost"));
      CompletableFuture<Void> deposed = deposeAt(Point.BEFORE_COMMIT);

      assertThatThrownBy(session::commit)
          .isInstanceOf(TransactionRolledBackException.class)
          .hasMessageContaining("in doubt due to failover");
      assertThat(deposed).succeedsWithin(LIMIT);
    }
    assertThat(drain(url, "local")).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(names = {"BEFORE_PREPARE", "BEFORE_COMMIT", "BEFORE_ROLLBACK"})
  void anXaStepWithoutReplyIsCompletedByTheNextLeader(Point point) throws Exception {
    Xid branch = xid(point.name());
    try (XAConnection manager = connectXa()) {
      XAResource resource = sendInBranch(manager, branch, "xa");
      CompletableFuture<Void> deposed = deposeAt(point);
      resource.prepare(branch);
      if (point == Point.BEFORE_ROLLBACK) {
        resource.rollback(branch);
      } else {
        resource.commit(branch, false);
      }
      assertThat(deposed).succeedsWithin(LIMIT);
      assertThat(resource.recover(XAResource.TMSTARTRSCAN)).isEmpty();
    }
    assertThat(drain(url, "xa")).hasSize(point == Point.BEFORE_ROLLBACK ? 0 : 1);
  }

  @Test
  void aPurgeOfWhatAnEarlierLeadersBranchHoldsOutlastsTheNextLeader() throws Exception {
    Xid branch = xid("purged");
    ActiveMQQueue queue = new ActiveMQQueue("purged");
    Clients.send(url, "purged", "held");
    try (XAConnection manager = connectXa()) {
      manager.start();
      XASession session = manager.createXASession();
      Branches.prepareBranch(
          session.getXAResource(), branch, () -> Jms.nextMessage(session.createConsumer(queue)));
    }
    cluster.awaitLeader();
    transferTo(cluster.standbys().get(0));
    ((Queue) cluster.awaitLeader().service().getDestination(queue)).purge();
    transferTo(cluster.standbys().get(0));

    try (XAConnection manager = connectXa()) {
      manager.createXASession().getXAResource().rollback(branch);
    }

    Clients.send(url, "purged", "later");
    assertThat(drain(url, "purged")).containsExactly("later");
  }

  @Test
  void aNodeThatIsDeposedWhileItsBrokerStartsBecomesAStandby() throws Exception {
    TestBroker first = cluster.awaitLeader();
    TestBroker second = cluster.standbys().get(0);
    CompletableFuture<BrokerService> starting = new CompletableFuture<>();
    CompletableFuture<Void> deposed =
        TRIPWIRE.arm(
            Point.BROKER_START,
            () -> {
              starting.complete(NEWEST_BROKERS.get(second.id()));
              transferTo(first);
            });
    cluster.admin().transfer(second.id(), LIMIT);
    deposed.get();
    // Its start may still complete, and it then counts as active until it has stopped.
    await().atMost(LIMIT).until(() -> !NEWEST_BROKERS.get(second.id()).equals(starting.get()));

    transferTo(second);

    Clients.send(second.url(), "restarted", "hello");
    assertThat(drain(url, "restarted")).containsExactly("hello");
  }

  @Test
  void theLogSaysWhyALeaderStepsDownAndHowFarAReplayIs() throws Exception {
    Logged log = Logged.fromNowOn();
    TestBroker leader = cluster.standbys().get(0);
    String id = leader.id();
    transferTo(leader);
    assertThat(log.has("leadership to node " + id + ", because an administrator")).isTrue();
    assertThat(log.has("steps down")).isFalse();
    List<TestBroker> standbys = cluster.standbys();
    standbys.forEach(TestBroker::close);
    String other = standbys.get(0).id();
    try {
      String line =
          "Node %s steps down, because it has lost its majority: no reply from node %s"
              .formatted(id, other);
      await().atMost(LIMIT).until(() -> log.has(line));
    } finally {
      for (TestBroker standby : standbys) {
        standby.start();
      }
    }
    for (TestBroker standby : standbys) {
      await().atMost(LIMIT).until(() -> log.has(standby.id() + " has replayed its Raft log"));
    }
    assertThat(drain(url, "resumed")).isEmpty();
  }

  @Test
  void aStoppedLeaderHandsOverAndTheOtherTwoKeepTheirMajority() throws Exception {
    TestBroker stopped = cluster.awaitLeader();
    Clients.send(url, "rolling", "one");
    stopped.close();
    assertThat(stopped.status().role()).isEqualTo(ReplicaRole.STOPPED);
    assertThat(JMX.isRegistered(mbean(stopped, "Replication"))).isFalse();
    try {
      Clients.send(url, "rolling", "two");
      TestBroker deposed = cluster.awaitLeader();
      TestBroker next =
          cluster.standbys().stream().filter(node -> !node.equals(stopped)).findAny().get();
      transferTo(next);

      assertThat(drain(url, "rolling")).containsExactly("one", "two");
      assertThat(deposed.status().role()).isEqualTo(ReplicaRole.FOLLOWER);
    } finally {
      stopped.start();
      await()
          .atMost(LIMIT)
          .until(() ->
              stopped.status().leaderId().isPresent() && cluster.awaitLeader().status().lag() == 0);
    }
  }

  @Test
  void theAsyncSendsOfOneProducerShareCommitsAndAllReachAWaitingConsumer() throws Exception {
    int count = 2_000;
    ActiveMQQueue queue = new ActiveMQQueue("async");
    try (Connection client = connect(url + "&jms.useAsyncSend=true");
        Connection other = new ActiveMQConnectionFactory(url).createConnection()) {
      other.start();
      MessageConsumer consumer = other.createSession().createConsumer(queue);
      Session session = client.createSession();
      MessageProducer producer = session.createProducer(queue);
      long before = batches();
      for (String number : numbers(count)) {
        producer.send(session.createTextMessage(number));
      }
      List<String> received = new ArrayList<>();
      while (received.size() < count) {
        received.add(receive(consumer));
      }

      assertThat(received).isEqualTo(numbers(count));
      assertThat(batches() - before).as("commits of sends and acks").isLessThan(count / 2);
    }
    assertThat(drain(url, "async")).isEmpty();
  }

  @Test
  void aCloseWaitsForTheAsyncSendsAndFailsOnADeposedLeader() throws Exception {
    ActiveMQQueue queue = new ActiveMQQueue("closing");
    TestBroker leader = cluster.awaitLeader();
    try (Connection client = connect(leader.url() + "?jms.useAsyncSend=true")) {
      Session session = client.createSession();
      MessageProducer producer = session.createProducer(queue);
      for (String number : numbers(200)) {
        producer.send(session.createTextMessage(number));
      }
    }
    assertThat(leader.adapter().createQueueMessageStore(queue).getMessageCount()).isEqualTo(200);

    Connection client = connect(leader.url() + "?jms.closeTimeout=120000");
    Session first = client.createSession();
    client.createSession().createProducer(queue);
    CompletableFuture<Void> deposed = deposeAt(Point.BEFORE_SESSION_CLOSE);
    first.close();

    assertThatThrownBy(client::close).isInstanceOf(JMSException.class);
    // The broker drops its clients when its leadership ends, which is before the transfer returns.
    assertThat(deposed).succeedsWithin(LIMIT);
  }

  @Test
  void producersOnManyConnectionsShareCommits() throws Exception {
    int producers = 16;
    List<String> texts = numbers(10);
    CyclicBarrier connected = new CyclicBarrier(producers);
    Callable<Void> producer =
        () -> {
          try (Connection client = connect(url)) {
            Session session = client.createSession();
            MessageProducer sender = session.createProducer(new ActiveMQQueue("shared"));
            connected.await();
            for (String text : texts) {
              sender.send(session.createTextMessage(text));
            }
          }
          return null;
        };
    long before = batches();
    ExecutorService pool = Executors.newFixedThreadPool(producers);
    try {
      for (Future<Void> each : pool.invokeAll(nCopies(producers, producer))) {
        each.get();
      }
    } finally {
      pool.shutdownNow();
    }

    assertThat(batches() - before).isLessThan(producers * texts.size() * 3 / 4);
    assertThat(drain(url, "shared")).hasSize(producers * texts.size());
  }

  @Test
  void everyNodeShowsItsRoleInJmx() throws Exception {
    TestBroker leader = cluster.awaitLeader();
    for (TestBroker node : cluster.nodes()) {
      ObjectName view = mbean(node, "Replication");
      await()
          .atMost(LIMIT)
          .ignoreExceptions()
          .untilAsserted(() -> {
            assertThat(JMX.getAttribute(view, "NodeId")).isEqualTo(node.id());
            assertThat(JMX.getAttribute(view, "Role"))
                .isEqualTo(node.equals(leader) ? "LEADER" : "FOLLOWER");
            assertThat(JMX.getAttribute(view, "Leader")).isEqualTo(leader.id());
            assertThat(JMX.getAttribute(view, "Term")).isEqualTo(leader.status().term());
            assertThat(JMX.getAttribute(view, "Lag")).isEqualTo(0L);
            JMX.invoke(view, "startScrub", null, null);
            assertThat((long) JMX.getAttribute(view, "ScrubPassCount")).isPositive();
            assertThat(JMX.getAttribute(view, "LiveDamageCount")).isEqualTo(0);
            assertThat(JMX.getAttribute(view, "AppliedIndex"))
                .isEqualTo(JMX.getAttribute(view, "CommitIndex"));
            assertThat((String[]) JMX.getAttribute(view, "FollowerLag"))
                .hasSize(node.equals(leader) ? 2 : 0);
            assertThat((String[]) JMX.getAttribute(view, "Members"))
                .containsExactlyElementsOf(cluster.peers().stream().map(Object::toString).toList());
          });
    }
    String manual = Files.readString(Checkout.file("integrations/monitor/metrics.md"));
    assertThat(JMX.getMBeanInfo(mbean(leader, "Replication")).getAttributes())
        .allSatisfy(each -> assertThat(manual).contains("`" + each.getName() + "`"));
  }

  @Test
  void aJmxBackupOfTheLeaderIsASingleStore(@TempDir Path backup) throws Exception {
    Clients.send(url, "saved", "one", "two");
    ObjectName view =
        JMX.queryNames(mbean(cluster.awaitLeader(), "PersistenceAdapter,*"), null)
            .iterator()
            .next();

    JMX.invoke(
        view, "backup", new Object[] {backup.toString()}, new String[] {String.class.getName()});

    StoreBackup.restore(backup, root.resolve("restored/store"));
    try (LevelDbMessageStore store =
        LevelDbMessageStore.open(root.resolve("restored/store"), StoreOptions.DEFAULT)) {
      assertThat(store.find(Destination.queue("saved")).orElseThrow().messageCount()).isEqualTo(2);
    }
  }
}
