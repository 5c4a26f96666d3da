package io.levee.activemq.limit;

import static io.levee.Jms.delayed;
import static io.levee.Jms.nextMessage;
import static io.levee.Jms.receive;
import static io.levee.Tasks.until;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.levee.Checkout;
import io.levee.Jms;
import io.levee.activemq.FaultCase;
import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.activemq.StoreQuota;
import io.levee.system.TestBroker;
import io.levee.system.TestCluster;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.stream.IntStream;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import javax.management.openmbean.CompositeData;
import javax.management.openmbean.TabularData;
import javax.transaction.xa.XAResource;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.ActiveMQSession;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.apache.activemq.RedeliveryPolicy;
import org.apache.activemq.broker.BrokerPlugin;
import org.apache.activemq.broker.BrokerPluginSupport;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.region.policy.IndividualDeadLetterStrategy;
import org.apache.activemq.broker.region.policy.PolicyEntry;
import org.apache.activemq.broker.region.policy.PolicyMap;
import org.apache.activemq.broker.region.policy.RedeliveryPolicyMap;
import org.apache.activemq.broker.region.policy.VMPendingQueueMessageStoragePolicy;
import org.apache.activemq.broker.util.RedeliveryPlugin;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.command.XATransactionId;
import org.apache.activemq.store.TopicMessageStore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.support.GenericXmlApplicationContext;
import org.springframework.core.io.ByteArrayResource;

/** A quota that drops keeps the newest messages, and those that a consumer or a branch holds. */
@Timeout(120)
final class QuotaCapTest extends FaultCase {

  private static final String DROP = "drop_oldest";
  private static final String DEAD_LETTER = "dead_letter_oldest";
  private static final ActiveMQQueue DLQ = new ActiveMQQueue("ActiveMQ.DLQ");
  private static final ActiveMQTopic PRICES = new ActiveMQTopic("prices.eu");

  private final PolicyEntry policy = new PolicyEntry();

  private static StoreQuota cap(String pattern, long messages, String whenFull) {
    StoreQuota quota = new StoreQuota();
    quota.setQueue(pattern);
    quota.setTopic(pattern);
    quota.setMaxMessages(messages);
    quota.setWhenFull(whenFull);
    return quota;
  }

  private void startWith(StoreQuota... quotas) throws Exception {
    adapter.setStoreQuotas(List.of(quotas));
    PolicyMap policies = new PolicyMap();
    policies.setDefaultEntry(policy);
    broker.setDestinationPolicy(policies);
    start();
  }

  private void restartWith(StoreQuota... quotas) throws Exception {
    stop();
    startWith(quotas);
  }

  private static List<String> numbers(int from, int to) {
    return IntStream.range(from, to).mapToObj(Integer::toString).toList();
  }

  private Session session(String client, int prefetch, int mode) throws JMSException {
    var factory = new ActiveMQConnectionFactory(address());
    factory.setClientID(client);
    factory.getPrefetchPolicy().setAll(prefetch);
    Connection connection = open(factory);
    connection.start();
    return connection.createSession(mode);
  }

  /** Sends the numbers in one transaction, with all priorities. */
  private void send(ActiveMQDestination to, int from, int end) throws Exception {
    try (Session session = session(null, 1, Session.SESSION_TRANSACTED)) {
      MessageProducer producer = session.createProducer(to);
      for (int i = from; i < end; i++) {
        Message message = session.createTextMessage(Integer.toString(i));
        message.setIntProperty("n", i);
        producer.send(message, DeliveryMode.PERSISTENT, 9 - i % 10, 0);
      }
      session.commit();
    }
  }

  private long dropped() {
    return adapter.quotaDrops().values().stream().mapToLong(Long::longValue).sum();
  }

  private void awaitDropped(long count) {
    await().untilAsserted(() -> assertThat(dropped()).isEqualTo(count));
  }

  private void awaitSize(ActiveMQQueue queue, int size) {
    await()
        .untilAsserted(() -> {
          assertThat(stored(queue)).isEqualTo(size);
          var statistics = broker.getDestination(queue).getDestinationStatistics();
          assertThat(statistics.getMessages().getCount()).isEqualTo(size);
        });
  }

  /** Consumes the whole queue. */
  private List<String> take(ActiveMQQueue queue, int size) throws Exception {
    awaitSize(queue, size);
    try (Session session = session(null, 1000, Session.AUTO_ACKNOWLEDGE)) {
      List<String> texts = receive(session.createConsumer(queue), size);
      awaitSize(queue, 0);
      return texts;
    }
  }

  private int pending(String client) throws Exception {
    return ((TopicMessageStore) broker.getDestination(PRICES).getMessageStore())
        .getMessageCount(client, "s");
  }

  private void awaitNoMemory() {
    until(() -> broker.getSystemUsage().getMemoryUsage().getUsage() == 0);
  }

  @Test
  void exampleOfTheManual() throws Exception {
    String page = Checkout.page("operate/configure.md");
    int from = page.indexOf("<property", page.indexOf("### Drop the oldest messages"));
    String xml =
        """
        <beans xmlns="http://www.springframework.org/schema/beans"
               xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
               xsi:schemaLocation="http://www.springframework.org/schema/beans
                                   http://www.springframework.org/schema/beans/spring-beans.xsd">
          <bean class="io.levee.activemq.LeveePersistenceAdapter">%s</bean>
        </beans>
        """
            .formatted(page.substring(from, page.indexOf("```", from)));
    try (var context =
        new GenericXmlApplicationContext(new ByteArrayResource(xml.getBytes(UTF_8)))) {
      adapter = context.getBean(LeveePersistenceAdapter.class);
    }
    String prices = "topic://prices.>";
    String readings = "queue://readings.>";
    assertThat(adapter.quotaDrops()).isEqualTo(Map.of(prices, 0L, readings, 0L));
    broker.setBrokerName("caps");
    broker.setUseJmx(true);
    broker.getManagementContext().setCreateConnector(false);
    start();
    Session away = session("away", 100, Session.AUTO_ACKNOWLEDGE);
    away.createDurableConsumer(PRICES, "s").close();
    MessageConsumer present =
        session("present", 1000, Session.AUTO_ACKNOWLEDGE).createDurableConsumer(PRICES, "s");
    ActiveMQQueue north = new ActiveMQQueue("readings.north");
    send(PRICES, 0, 250);
    send(north, 0, 600);

    awaitDropped(250);
    assertThat(receive(present, 250)).isEqualTo(numbers(0, 250));
    assertThat(receive(away.createDurableConsumer(PRICES, "s"), 100)).isEqualTo(numbers(150, 250));
    awaitSize(DLQ, 100);
    assertThat(nextMessage(away.createConsumer(DLQ)).getStringProperty("dlqDeliveryFailureCause"))
        .contains("store quota " + readings);
    assertThat(take(north, 500)).isEqualTo(numbers(100, 600));
    assertThat(adapter.quotaDrops()).isEqualTo(Map.of(prices, 150L, readings, 100L));
    assertThat(adapter.quotaLimits()).isEmpty();
    MBeanServer server = ManagementFactory.getPlatformMBeanServer();
    ObjectName pattern = new ObjectName("*:brokerName=caps,service=PersistenceAdapter,*");
    ObjectName view = server.queryNames(pattern, null).iterator().next();
    String[] columns = {"destinations", "limitBytes", "maxMessages", "dropped"};
    assertThat(((TabularData) server.getAttribute(view, "StoreQuotas")).values())
        .map(row -> Arrays.asList(((CompositeData) row).getAll(columns)))
        .containsExactlyInAnyOrder(
            Arrays.asList(prices, null, 100L, 150L),
            Arrays.asList("queue://readings.north", 50L << 20, 500L, 100L));
  }

  @ParameterizedTest
  @ValueSource(strings = {"cached", "uncached", "vm", "prioritized"})
  void oldestGoFirstWhereverTheyAre(String cursor) throws Exception {
    policy.setUseCache(!cursor.equals("uncached"));
    policy.setPrioritizedMessages(cursor.equals("prioritized"));
    if (cursor.equals("vm")) {
      policy.setPendingQueuePolicy(new VMPendingQueueMessageStoragePolicy());
    }
    startWith(cap("orders", 25, DROP));
    send(QUEUE, 0, 300);
    awaitDropped(275);
    send(QUEUE, 300, 310);

    awaitDropped(285);
    assertThat(take(QUEUE, 25)).containsExactlyInAnyOrderElementsOf(numbers(285, 310));
    awaitNoMemory();
  }

  @Test
  void limitInBytesKeepsWhatFitsAndAlwaysTheNewest() throws Exception {
    StoreQuota quota = Quotas.shared("orders", "35kb");
    quota.setWhenFull(DROP);
    broker.getSystemUsage().setSendFailIfNoSpace(true);
    startWith(quota);
    List<String> texts = numbers(0, 8).stream().map(digit -> digit.repeat(10_000)).toList();
    send(texts.toArray(String[]::new));
    assertThat(take(QUEUE, 3)).isEqualTo(texts.subList(5, 8));

    send("small", "x".repeat(50_000));
    assertThat(take(QUEUE, 1)).containsExactly("x".repeat(50_000));
    awaitDropped(6);
  }

  @Test
  void sharedCapDropsTheOldestOfAllItsQueues() throws Exception {
    startWith(cap("q.*", 10, DROP));
    List<ActiveMQQueue> queues =
        List.of(new ActiveMQQueue("q.b"), new ActiveMQQueue("q.c"), new ActiveMQQueue("q.a"));
    for (ActiveMQQueue queue : queues) {
      send(queue, 0, 6);
    }

    awaitDropped(8);
    awaitSize(queues.get(0), 0);
    assertThat(take(queues.get(1), 4)).isEqualTo(numbers(2, 6));
    assertThat(take(queues.get(2), 6)).isEqualTo(numbers(0, 6));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void whatAConsumerHoldsStaysUntilItComesBack(boolean topic) throws Exception {
    startWith(cap(">", 3, DROP));
    ActiveMQDestination name = topic ? PRICES : QUEUE;
    Session session = session("slow", 5, Session.CLIENT_ACKNOWLEDGE);
    Callable<MessageConsumer> open =
        () -> topic ? session.createDurableConsumer(PRICES, "s") : session.createConsumer(QUEUE);
    MessageConsumer consumer = open.call();
    send(name, 0, 20);
    awaitDropped(12);
    assertThat(stored(name)).isEqualTo(8);

    consumer.close();
    awaitDropped(17);
    assertThat(stored(name)).isEqualTo(3);
    assertThat(receive(open.call(), 3)).isEqualTo(numbers(17, 20));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void whatAConsumerHoldsIsNotReadInEachRound(boolean topic) throws Exception {
    startWith(cap(">", 3, DROP));
    ActiveMQDestination name = topic ? PRICES : QUEUE;
    Session session = session("slow", 100, ActiveMQSession.INDIVIDUAL_ACKNOWLEDGE);
    Callable<MessageConsumer> open =
        () -> topic ? session.createDurableConsumer(PRICES, "s") : session.createConsumer(QUEUE);
    MessageConsumer consumer = open.call();
    MessageProducer producer = session.createProducer(name);
    for (int i = 0; i < 100; i++) {
      Message large = session.createMessage();
      large.setStringProperty("padding", "x".repeat(30_000)); // a scan leaves a large body out
      producer.send(large);
    }
    send(name, 0, 4);
    awaitDropped(1);

    long before = allocatedByTrimmers();
    for (int i = 4; i < 14; i++) {
      send(name, i, i + 1);
      awaitDropped(i - 2);
    }
    assertThat(allocatedByTrimmers() - before).isLessThan(10 * 100 * 30_000);

    nextMessage(consumer).acknowledge();
    consumer.close();
    awaitDropped(11 + 99);
    assertThat(receive(open.call(), 3)).isEqualTo(numbers(11, 14));
  }

  private static long allocatedByTrimmers() {
    var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
    return Thread.getAllStackTraces().keySet().stream()
        .filter(each -> each.getName().equals("levee-backlog-trimmer"))
        .mapToLong(each -> threads.getThreadAllocatedBytes(each.threadId()))
        .max()
        .orElseThrow();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void whatAPreparedBranchHoldsStaysAcrossARestart(boolean topic) throws Exception {
    startWith(cap(">", 3, DROP));
    ActiveMQDestination name = topic ? PRICES : QUEUE;
    XATransactionId xid = new XATransactionId();
    xid.setGlobalTransactionId(new byte[] {1});
    xid.setBranchQualifier(new byte[] {1});
    try (XAConnection xa = new ActiveMQXAConnectionFactory(address()).createXAConnection()) {
      xa.setClientID("xa");
      xa.start();
      XASession session = xa.createXASession();
      session.getXAResource().start(xid, XAResource.TMNOFLAGS);
      MessageConsumer consumer =
          topic ? session.createDurableConsumer(PRICES, "s") : session.createConsumer(QUEUE);
      send(name, 0, 2);
      receive(consumer, 2);
      session.getXAResource().end(xid, XAResource.TMSUCCESS);
      session.getXAResource().prepare(xid);
    }
    send(name, 2, 10);
    awaitDropped(5);
    restartWith(cap(">", 2, DROP));
    awaitDropped(1);

    restartWith(cap(">", 4, DROP));
    try (XAConnection xa = new ActiveMQXAConnectionFactory(address()).createXAConnection()) {
      xa.createXASession().getXAResource().rollback(xid);
    }
    Session session = session("xa", 10, Session.AUTO_ACKNOWLEDGE);
    assertThat(
            receive(
                topic ? session.createDurableConsumer(PRICES, "s") : session.createConsumer(QUEUE),
                4))
        .containsExactly("0", "1", "8", "9");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void storedBacklogsAreCappedAtTheStart(boolean keepsActive) throws Exception {
    startWith();
    session("away", 1, Session.AUTO_ACKNOWLEDGE).createDurableConsumer(PRICES, "s").close();
    send(PRICES, 0, 1200);
    send(QUEUE, 0, 1200);
    stop();
    broker.setKeepDurableSubsActive(keepsActive);
    startWith(cap("orders", 10, DROP), cap("prices.>", 10, DEAD_LETTER));

    awaitDropped(2380);
    assertThat(take(QUEUE, 10)).isEqualTo(numbers(1190, 1200));
    assertThat(take(DLQ, 1190)).isEqualTo(numbers(0, 1190));
    MessageConsumer back =
        session("away", 100, Session.AUTO_ACKNOWLEDGE).createDurableConsumer(PRICES, "s");
    assertThat(receive(back, 10)).isEqualTo(numbers(1190, 1200));
    until(() -> stored(PRICES) == 0);
    assertThat(broker.getDestination(PRICES).getConsumers().getFirst().getPendingQueueSize())
        .isZero();
    awaitNoMemory();
  }

  @Test
  void subscriptionLosesNothingToMessagesThatItsSelectorRejects() throws Exception {
    startWith(cap("prices.>", 5, DROP));
    Session rare = session("rare", 10, Session.AUTO_ACKNOWLEDGE);
    rare.createDurableConsumer(PRICES, "s", "n < 5", false).close();
    session("all", 10, Session.AUTO_ACKNOWLEDGE).createDurableConsumer(PRICES, "s").close();
    for (int from = 0; from < 4500; from += 1500) {
      send(PRICES, from, from + 1500);
    }

    awaitDropped(4495);
    assertThat(pending("all")).isEqualTo(5);
    assertThat(receive(rare.createDurableConsumer(PRICES, "s", "n < 5", false), 5))
        .isEqualTo(numbers(0, 5));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void deadLettersNeitherCircleNorReturnThroughTheRedeliveryPlugin(boolean individual)
      throws Exception {
    if (individual) {
      policy.setDeadLetterStrategy(new IndividualDeadLetterStrategy());
    }
    RedeliveryPlugin plugin = new RedeliveryPlugin();
    plugin.setRedeliveryPolicyMap(new RedeliveryPolicyMap());
    plugin.getRedeliveryPolicyMap().setDefaultEntry(new RedeliveryPolicy());
    broker.setSchedulerSupport(true);
    broker.setPlugins(new BrokerPlugin[] {plugin});
    StoreQuota all = cap(">", 5, DEAD_LETTER);
    all.setPerDestination(true);
    startWith(all);
    send(QUEUE, 0, 30);

    awaitDropped(25 + 20);
    assertThat(take(QUEUE, 5)).isEqualTo(numbers(25, 30));
    assertThat(take(individual ? new ActiveMQQueue("ActiveMQ.DLQ.Queue.orders") : DLQ, 5))
        .isEqualTo(numbers(20, 25));
    awaitNoMemory();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void messageStaysUntilItsDeadLetterIsAccepted(boolean topic) throws Exception {
    AtomicBoolean refuses = new AtomicBoolean(true);
    AtomicInteger refused = new AtomicInteger();
    BrokerPlugin refusing =
        new BrokerPluginSupport() {
          @Override
          public void send(ProducerBrokerExchange from, org.apache.activemq.command.Message message)
              throws Exception {
            if (DLQ.equals(message.getDestination()) && refuses.get()) {
              refused.incrementAndGet();
              throw new SecurityException("not now");
            }
            super.send(from, message);
          }
        };
    broker.setPlugins(new BrokerPlugin[] {refusing});
    startWith(cap("orders,prices.>", 3, DEAD_LETTER));
    ActiveMQDestination name = topic ? PRICES : QUEUE;
    session("away", 1, Session.AUTO_ACKNOWLEDGE).createDurableConsumer(PRICES, "s").close();
    send(name, 0, 5);
    until(() -> topic ? log.has("cannot drop its oldest messages") : refused.get() > 2);
    assertThat(stored(name)).isEqualTo(5);

    refuses.set(false);
    assertThat(take(DLQ, 2)).containsExactlyInAnyOrder("0", "1");
    awaitDropped(2);
    assertThat(stored(name)).isEqualTo(3);
    awaitSize(QUEUE, topic ? 0 : 3);
  }

  @Test
  void everyMessageIsConsumedOrDeadLetteredOnceUnderLoad() throws Exception {
    startWith(cap(">", 20, DEAD_LETTER), cap("ActiveMQ.DLQ", 100_000, DROP));
    Session session = session("slow", 5, Session.AUTO_ACKNOWLEDGE);
    List<String> seen = new CopyOnWriteArrayList<>();
    for (MessageConsumer consumer :
        List.of(session.createConsumer(QUEUE), session.createDurableConsumer(PRICES, "s"))) {
      consumer.setMessageListener(message -> {
        try {
          seen.add(message.getBody(String.class));
          Thread.sleep(1);
        } catch (JMSException | InterruptedException e) {
          throw new AssertionError(e);
        }
      });
    }
    for (int from = 0; from < 4000; from += 200) {
      send(QUEUE, from, from + 100);
      send(PRICES, from + 100, from + 200);
    }

    awaitSize(QUEUE, 0);
    until(() -> pending("slow") == 0);
    awaitDropped(4000 - seen.size());
    assertThat(dropped()).isPositive();
    seen.addAll(take(DLQ, (int) dropped()));
    assertThat(seen.stream().map(Integer::valueOf).sorted().map(String::valueOf).toList())
        .isEqualTo(numbers(0, 4000));
    awaitNoMemory();
  }

  @ParameterizedTest
  @ValueSource(strings = {"asynchronous", "virtual", "scheduled"})
  void fastProducersStayWithinTheBound(String kind) throws Exception {
    broker.setSchedulerSupport(true);
    startWith(cap("Consumer.>", 10, DROP));
    ActiveMQQueue queue = new ActiveMQQueue("Consumer.a.VirtualTopic.t");
    var store = broker.getDestination(queue).getMessageStore();
    var to = kind.equals("virtual") ? new ActiveMQTopic("VirtualTopic.t") : queue;
    LongAccumulator highest = new LongAccumulator(Math::max, 0);
    try (var threads = Executors.newFixedThreadPool(2)) {
      List<Future<?>> producers = new ArrayList<>();
      for (int i = 0; i < 2; i++) {
        var factory = new ActiveMQConnectionFactory(address());
        factory.setUseAsyncSend(true);
        Session session = open(factory).createSession(!kind.equals("asynchronous"), 1);
        producers.add(
            threads.submit(() -> {
              MessageProducer producer = session.createProducer(to);
              for (int n = 1; n <= 3000; n++) {
                producer.send(
                    kind.equals("scheduled") ? delayed(session, "", 1) : session.createMessage());
                if (n % 250 == 0 && session.getTransacted()) {
                  session.commit();
                }
              }
              return null;
            }));
      }
      while (dropped() < 5990) {
        highest.accumulate(store.getMessageCount());
        Thread.sleep(2);
      }
      for (Future<?> producer : producers) {
        producer.get();
      }
    }
    awaitSize(queue, 10);
    assertThat(highest.get()).isLessThanOrEqualTo(10 + 1000 + 2 * 250);
  }

  @Test
  void newLeaderAppliesTheCap(@TempDir Path root) throws Exception {
    try (TestCluster cluster =
        new TestCluster(root, "a", "b", "c")
            .each(node ->
                node.withLevee(levee -> levee.setStoreQuotas(List.of(cap("orders", 3, DROP)))))
            .start()) {
      TestBroker first = cluster.awaitActive();
      Connection connection = Jms.started(first.url());
      connections.add(connection);
      Session session = connection.createSession(Session.CLIENT_ACKNOWLEDGE);
      MessageConsumer holder = session.createConsumer(QUEUE);
      Jms.send(session, QUEUE, numbers(0, 10).toArray(String[]::new));
      receive(holder, 10);
      first.stop();

      TestBroker next = cluster.awaitActiveAmong(cluster.others(first));
      until(() -> next.size(QUEUE) == 3);
      try (Connection again = Jms.started(next.url())) {
        assertThat(receive(again.createSession().createConsumer(QUEUE), 3))
            .isEqualTo(numbers(7, 10));
      }
    }
  }
}
