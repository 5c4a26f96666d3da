package io.levee.activemq.queue;

import static jakarta.jms.DeliveryMode.NON_PERSISTENT;
import static jakarta.jms.DeliveryMode.PERSISTENT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.levee.Jms;
import io.levee.activemq.FaultCase;
import io.levee.system.Setups;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Enumeration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import javax.transaction.xa.XAResource;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.broker.region.policy.FilePendingQueueMessageStoragePolicy;
import org.apache.activemq.broker.region.policy.PolicyEntry;
import org.apache.activemq.broker.region.policy.VMPendingQueueMessageStoragePolicy;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.XATransactionId;
import org.apache.activemq.transport.stomp.StompConnection;
import org.apache.activemq.transport.stomp.StompFrame;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A browse shows every message once, and leaves nothing in the broker's memory. */
final class BrowseTest extends FaultCase {

  private static final int DEEP = 1_500;

  private PolicyEntry policy;
  private int bodyBytes = 1_000;

  private interface Setup {
    void apply(int number, MessageProducer producer) throws JMSException;
  }

  @BeforeEach
  void limitTheMemory() {
    broker.getSystemUsage().getMemoryUsage().setLimit(1 << 20);
    policy = Setups.defaultPolicy(broker);
    policy.setUseCache(false);
    policy.setExpireMessagesPeriod(0);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 500})
  void showsADeepQueueAndPagesNothingIn(int prefetch) throws Exception {
    start();
    int count = prefetch == 500 ? DEEP : 60;
    fill(QUEUE, 0, count);
    ActiveMQConnection connection = connect();
    connection.getPrefetchPolicy().setQueueBrowserPrefetch(prefetch);
    Session session = connection.createSession();
    long before = memory();

    assertThat(browse(session, QUEUE, null)).isEqualTo(numbers(count, _ -> true));
    assertThat(browse(session, QUEUE, "n = 3 OR n = 59")).containsExactly(3, 59);

    assertThat(memory()).isEqualTo(before);
    await().until(() -> region().getConsumers().isEmpty());
    assertThat(region().getDestinationStatistics().getConsumers().getCount()).isZero();
    assertThat(stored(QUEUE)).isEqualTo(count);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1000})
  void showsADeepQueueThroughAmqp(int prefetch) throws Exception {
    broker.addConnector("amqp://127.0.0.1:0").setName("amqp");
    start();
    fill(QUEUE, 0, 450);
    String url = "amqp://127.0.0.1:" + port("amqp") + "?jms.prefetchPolicy.all=" + prefetch;

    try (Connection connection = Jms.started(new JmsConnectionFactory(url).createConnection())) {
      Session session = connection.createSession();
      jakarta.jms.Queue queue = session.createQueue("orders");

      assertThat(browse(session, queue, null)).isEqualTo(numbers(450, _ -> true));
      assertThat(browse(session, queue, "n = 3 OR n = 449")).containsExactly(3, 449);
    }
  }

  @Test
  void showsADeepQueueThroughStomp() throws Exception {
    broker.addConnector("stomp://127.0.0.1:0").setName("stomp");
    start();
    fill(QUEUE, 0, DEEP);
    List<Integer> shown = new ArrayList<>();

    StompConnection stomp = new StompConnection();
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port("stomp"))) {
      stomp.open(socket);
      stomp.connect(new HashMap<>(Map.of("accept-version", "1.2", "host", "localhost")));
      stomp.subscribe("/queue/orders", "auto", new HashMap<>(Map.of("id", "1", "browser", "true")));
      for (StompFrame frame = stomp.receive();
          !frame.getHeaders().containsKey("browser");
          frame = stomp.receive()) {
        shown.add(Integer.valueOf(frame.getHeaders().get("n")));
      }
    }

    assertThat(shown).isEqualTo(numbers(DEEP, _ -> true));
  }

  @ParameterizedTest
  @ValueSource(strings = {"store", "file", "vm"})
  void mergesNonPersistentMessagesByPriorityAndAge(String cursor) throws Exception {
    policy.setPrioritizedMessages(true);
    policy.setProducerFlowControl(false);
    if (!cursor.equals("store")) {
      policy.setPendingQueuePolicy(
          cursor.equals("vm")
              ? new VMPendingQueueMessageStoragePolicy()
              : new FilePendingQueueMessageStoragePolicy());
    }
    start();
    fill(
        QUEUE,
        0,
        DEEP,
        (n, producer) -> {
          producer.setPriority(n % 10);
          producer.setDeliveryMode(n % 3 == 0 ? PERSISTENT : NON_PERSISTENT);
        });

    assertThat(browse(session(), QUEUE, null))
        .isEqualTo(
            numbers(DEEP, _ -> true).stream()
                .sorted(Comparator.comparingInt(n -> -n % 10))
                .toList());
    assertThat(broker.getSystemUsage().getTempUsage().getUsage() == 0)
        .isEqualTo(cursor.equals("vm"));
  }

  @Test
  void showsDispatchedMessagesButNoAcknowledgedOrExpiredOnes() throws Exception {
    start();
    fill(QUEUE, 0, 5, (n, producer) -> producer.setTimeToLive(n == 4 ? 500 : 0));
    long expiry = System.currentTimeMillis() + 500;
    Session consuming = connect().createSession(Session.SESSION_TRANSACTED);
    MessageConsumer consumer = consuming.createConsumer(QUEUE, "n < 3");
    Jms.nextMessage(consumer);
    consuming.commit();
    Jms.nextMessage(consumer);
    consuming.rollback();
    consumer.close();
    session().createConsumer(QUEUE, "n < 3");
    await().until(() -> System.currentTimeMillis() > expiry);

    assertThat(browse(session(), QUEUE, null)).containsExactly(1, 2, 3);
    assertThat(region().browse())
        .extracting(each -> each.getRedeliveryCounter())
        .containsExactly(1, 0, 0);
  }

  @Test
  void showsNoMessageThatABranchHolds() throws Exception {
    start();
    fill(QUEUE, 0, 3);
    XAConnection connection = new ActiveMQXAConnectionFactory(address()).createXAConnection();
    connections.add(Jms.started(connection));
    XASession session = connection.createXASession();
    XATransactionId xid = new XATransactionId();
    xid.setGlobalTransactionId(new byte[] {1});
    xid.setBranchQualifier(new byte[] {1});
    session.getXAResource().start(xid, XAResource.TMNOFLAGS);
    Jms.nextMessage(session.createConsumer(QUEUE, "n = 1"));
    session.getXAResource().end(xid, XAResource.TMSUCCESS);

    assertThat(browse(session(), QUEUE, null)).containsExactly(0, 2);
    session.getXAResource().prepare(xid);
    assertThat(browse(session(), QUEUE, null)).containsExactly(0, 2);
    disconnect();
    stop();
    start();
    assertThat(browse(session(), QUEUE, null)).containsExactly(0, 2);
  }

  @Test
  void showsNonPersistentMessagesThatMoveWhileItRuns() throws Exception {
    policy.setProducerFlowControl(false);
    start();
    fill(QUEUE, 0, DEEP, (_, producer) -> producer.setDeliveryMode(NON_PERSISTENT));
    ActiveMQConnection connection = connect();
    connection.getPrefetchPolicy().setAll(10);
    Enumeration<?> shown = connection.createSession().createBrowser(QUEUE).getEnumeration();

    // It takes them from the temporary store, and acknowledges none.
    Jms.receiveMessages(
        connect().createSession(Session.CLIENT_ACKNOWLEDGE).createConsumer(QUEUE), 200);
    fill(QUEUE, DEEP, DEEP + 10, (_, producer) -> producer.setDeliveryMode(NON_PERSISTENT));

    assertThat(numbersOf(shown)).isEqualTo(numbers(DEEP, _ -> true));
  }

  @ParameterizedTest
  @ValueSource(strings = {"part.>", "part.a,part.b"})
  void showsEachQueueOfAWildcardOrComposite(String name) throws Exception {
    start();
    fill(new ActiveMQQueue("part.a"), 0, 600);
    fill(new ActiveMQQueue("part.b"), 600, 1_200);

    assertThat(browse(session(), new ActiveMQQueue(name), null).stream().sorted().toList())
        .isEqualTo(numbers(1_200, _ -> true));
  }

  @Test
  void anExplicitLimitCountsTheMatches() throws Exception {
    policy.setMaxBrowsePageSize(30);
    start();
    fill(QUEUE, 0, 100);

    assertThat(browse(session(), QUEUE, "n >= 50")).isEqualTo(numbers(80, n -> n >= 50));
    assertThat(region().browse()).hasSize(30);
    assertThat(log.has("shows only")).isFalse();
  }

  @Test
  void stalledBrowsersHoldNoMemoryAndEndAlthoughMoreIsSent() throws Exception {
    start();
    fill(QUEUE, 0, 600);
    long before = memory();
    ActiveMQConnection connection = connect();
    connection.getPrefetchPolicy().setQueueBrowserPrefetch(20);
    Session session = connection.createSession();
    List<Enumeration<?>> stalled = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      stalled.add(session.createBrowser(QUEUE).getEnumeration());
    }
    await().until(() -> region().getConsumers().stream().allMatch(Subscription::isFull));

    assertThat(region().getConsumers())
        .hasSize(100)
        .allMatch(each -> each.getEnqueueCounter() == 20);
    assertThat(memory()).isEqualTo(before);
    fill(QUEUE, 600, 700);
    assertThat(numbersOf(stalled.getFirst())).isEqualTo(numbers(600, _ -> true));
    assertThat(Jms.intsOf("n", Jms.receiveMessages(session().createConsumer(QUEUE), 700)))
        .isEqualTo(numbers(700, _ -> true));
    await().until(() -> memory() == 0);
  }

  @ParameterizedTest
  @ValueSource(ints = {Session.CLIENT_ACKNOWLEDGE, Session.SESSION_TRANSACTED})
  void aLocalBrowserPrefetchesByBytesAndNeedNotAcknowledge(int mode) throws Exception {
    bodyBytes = 200_000;
    start();
    fill(QUEUE, 0, 30);

    Enumeration<?> shown = local("").createSession(mode).createBrowser(QUEUE).getEnumeration();

    Subscription browser = region().getConsumers().getFirst();
    await().until(browser::isFull);
    assertThat(browser.getEnqueueCounter()).isEqualTo(5);
    assertThat(numbersOf(shown)).isEqualTo(numbers(30, _ -> true));
    assertThat(browse(local("&marshal=true").createSession(mode), QUEUE, null)).hasSize(30);
    assertThat(stored(QUEUE)).isEqualTo(30);
  }

  @Test
  void aBrowserNeitherFlagsNorDeadLettersAMessage() throws Exception {
    policy.setPersistJMSRedelivered(true);
    start();
    fill(QUEUE, 0, 2);
    assertThat(browse(session(), QUEUE, null)).hasSize(2);
    assertThat(region().browse()).hasSize(2).noneMatch(each -> each.isRedelivered());
    ActiveMQConnection strict = connect();
    strict.getRedeliveryPolicy().setMaximumRedeliveries(0);
    MessageConsumer consumer =
        connect().createSession(Session.CLIENT_ACKNOWLEDGE).createConsumer(QUEUE, "n = 0");
    Jms.nextMessage(consumer);
    await().until(() -> region().browse()[0].isRedelivered());

    // This client answers the first message with a poison acknowledgement.
    assertThat(browse(strict.createSession(Session.SESSION_TRANSACTED), QUEUE, null))
        .containsExactly(1);

    assertThat(stored(QUEUE)).isEqualTo(2);
    assertThat(stored(new ActiveMQQueue("ActiveMQ.DLQ"))).isZero();
    assertThat(log.has("Async error")).isFalse();
  }

  @Test
  void jmxAndTheWebConsoleGetABoundedResultAndAWarning() throws Exception {
    broker.getSystemUsage().getMemoryUsage().setLimit(16 << 20);
    start();
    fill(QUEUE, 0, 450);
    long before = memory();
    assertThat(region().browse()).hasSize(400);
    assertThat(browse(local("").createSession(), QUEUE, null)).hasSize(450);
    Path marker = directory.resolve("web/org/apache/activemq/web/QueueBrowseQuery.class");
    Files.createDirectories(marker.getParent());
    Files.createFile(marker);

    ClassLoader usual = Thread.currentThread().getContextClassLoader();
    try (var web =
        new URLClassLoader(new URL[] {directory.resolve("web").toUri().toURL()}, usual)) {
      Thread.currentThread().setContextClassLoader(web);
      Session console = local("&async=false").createSession();
      assertThat(browse(console, QUEUE, null)).hasSize(400);
      broker.getSystemUsage().getMemoryUsage().setLimit(1 << 20);
      assertThat(browse(console, QUEUE, null)).hasSizeBetween(100, 105);
      assertThat(browse(session(), QUEUE, null)).hasSize(450);
    } finally {
      Thread.currentThread().setContextClassLoader(usual);
    }

    assertThat(log.lines()).filteredOn(line -> line.contains("shows only the first")).hasSize(3);
    assertThat(memory()).isEqualTo(before);
  }

  private void fill(ActiveMQQueue queue, int from, int to) throws Exception {
    fill(queue, from, to, (_, _) -> {});
  }

  private void fill(ActiveMQQueue queue, int from, int to, Setup setup) throws Exception {
    try (Session session = connect().createSession(Session.SESSION_TRANSACTED)) {
      MessageProducer producer = session.createProducer(queue);
      for (int n = from; n < to; n++) {
        BytesMessage message = session.createBytesMessage();
        message.writeBytes(new byte[bodyBytes]);
        message.setIntProperty("n", n);
        setup.apply(n, producer);
        producer.send(message);
        if (n % Math.max(1, 50_000 / bodyBytes) == 0) {
          session.commit();
        }
      }
      session.commit();
    }
  }

  private Connection local(String options) throws JMSException {
    return open(
        new ActiveMQConnectionFactory(
            "vm://" + broker.getBrokerName() + "?create=false" + options));
  }

  private static List<Integer> browse(Session session, jakarta.jms.Queue queue, String selector)
      throws JMSException {
    try (var browser = session.createBrowser(queue, selector)) {
      return numbersOf(browser.getEnumeration());
    }
  }

  private static List<Integer> numbersOf(Enumeration<?> messages) throws JMSException {
    List<Integer> numbers = new ArrayList<>();
    while (messages.hasMoreElements()) {
      if (messages.nextElement() instanceof Message message) {
        numbers.add(message.getIntProperty("n"));
      }
    }
    return numbers;
  }

  private static List<Integer> numbers(int end, IntPredicate wanted) {
    return IntStream.range(0, end).filter(wanted).boxed().toList();
  }

  private int port(String connector) throws Exception {
    return broker.getConnectorByName(connector).getConnectUri().getPort();
  }

  private Destination region() throws Exception {
    return broker.getDestination(QUEUE);
  }

  private long memory() {
    return broker.getSystemUsage().getMemoryUsage().getUsage();
  }
}
