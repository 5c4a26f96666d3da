package io.levee.activemq.redelivery;

import static io.levee.Jms.nextMessage;
import static io.levee.Jms.nextText;
import static io.levee.Jms.receiveMessages;
import static io.levee.Jms.textsOf;
import static io.levee.activemq.FailoverCase.DEAD_LETTERS;
import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

import io.levee.Jms;
import io.levee.Stomp;
import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.system.TestBroker;
import io.levee.testkit.process.Relay;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQMessageConsumer;
import org.apache.activemq.broker.BrokerFilter;
import org.apache.activemq.broker.BrokerPlugin;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.command.MessageDispatch;
import org.apache.activemq.transport.stomp.StompFrame;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A message that kills its consumer or its broker is dead-lettered, and no other. */
@Tag("slow")
final class KillerMessageTest {

  private static final ActiveMQQueue QUEUE = new ActiveMQQueue("work");
  private static final ActiveMQQueue SEEN = new ActiveMQQueue("seen");
  private static final ActiveMQQueue START = new ActiveMQQueue("start");
  private static final ActiveMQTopic TOPIC = new ActiveMQTopic("news");
  private static final String KILLER = "killer";
  private static final List<String> WORK = List.of("a", "b", KILLER, "c", "d", "e", "f");

  @TempDir Path directory;
  private TestBroker broker;
  private final List<String> done = new ArrayList<>();
  private final List<Integer> countsOfKiller = new ArrayList<>();

  @BeforeEach
  void createBroker() {
    broker = TestBroker.levee(directory);
  }

  @AfterEach
  void stop() {
    broker.close();
  }

  private Connection connect(String options) throws JMSException {
    return Jms.started(broker.url() + "?jms.watchTopicAdvisories=false&" + options);
  }

  private static MessageConsumer consumer(Session session, ActiveMQDestination from)
      throws JMSException {
    return from instanceof ActiveMQTopic topic
        ? session.createDurableSubscriber(topic, "durable")
        : session.createConsumer(from);
  }

  private void send(ActiveMQDestination to, List<String> texts) throws JMSException {
    try (Connection client = connect("jms.clientID=app")) {
      Session session = client.createSession(Session.SESSION_TRANSACTED);
      if (to.isTopic()) {
        consumer(session, to).close();
      }
      Jms.send(session, to, texts.toArray(String[]::new));
      session.commit();
    }
  }

  private static void until(Callable<Boolean> condition) {
    await().pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(5)).until(condition);
  }

  /** Ends the clients as the death of their process does. */
  private void crash(Connection... clients) throws Exception {
    for (Connection client : clients) {
      ((ActiveMQConnection) client).getTransport().narrow(Socket.class).close();
    }
    awaitNoClients();
  }

  private void awaitNoClients() {
    until(() -> broker.service().getBroker().getClients().length == 0);
  }

  private boolean kills(Message message) throws JMSException {
    boolean kills = message.getBody(String.class).equals(KILLER);
    if (kills) {
      countsOfKiller.add(message.getIntProperty("JMSXDeliveryCount"));
    }
    return kills;
  }

  /** Consumes in batches until all is done, or returns false at the killer. */
  private boolean work(Session session, ActiveMQDestination from, int batchSize)
      throws JMSException {
    MessageConsumer consumer = consumer(session, from);
    List<String> batch = new ArrayList<>();
    while (done.size() < WORK.size() - 1) {
      Message message = nextMessage(consumer);
      if (kills(message)) {
        return false;
      }
      batch.add(message.getBody(String.class));
      if (batch.size() == batchSize) {
        if (session.getTransacted()) {
          session.commit();
        } else {
          message.acknowledge();
        }
        done.addAll(batch);
        batch.clear();
      }
    }
    return true;
  }

  private void runUntilDone(ActiveMQDestination from, int mode, int batchSize, String options)
      throws Exception {
    for (int start = 0; start < 12; start++) {
      Connection client = connect("jms.clientID=app&jms.sendAcksAsync=false&" + options);
      if (work(client.createSession(mode), from, batchSize)) {
        client.close();
        return;
      }
      crash(client);
    }
  }

  /** Returns the cause. */
  private String assertOnlyKillerIsDead() throws Exception {
    assertThat(done).containsExactly("a", "b", "c", "d", "e", "f");
    return deadKiller();
  }

  private String deadKiller() throws Exception {
    try (Connection client = connect("")) {
      Session session = client.createSession(Session.CLIENT_ACKNOWLEDGE);
      MessageConsumer letters = session.createConsumer(DEAD_LETTERS);
      Message letter = nextMessage(letters);
      assertThat(letter.getBody(String.class)).isEqualTo(KILLER);
      assertThat(letters.receive(100)).isNull();
      return letter.getStringProperty(ActiveMQMessage.DLQ_DELIVERY_FAILURE_CAUSE_PROPERTY);
    }
  }

  @ParameterizedTest(name = "{0}, mode {1}, client's limit {2}")
  @CsvSource({"queue, 0, 6", "queue, 2, 6", "topic, 0, 6", "topic, 2, 6", "queue, 0, -1"})
  void theSeventhCrashIsTheLast(String kind, int mode, int limit) throws Exception {
    broker.start();
    ActiveMQDestination source = kind.equals("queue") ? QUEUE : TOPIC;
    send(source, WORK);

    runUntilDone(source, mode, 1, "jms.redeliveryPolicy.maximumRedeliveries=" + limit);

    assertThat(countsOfKiller).containsExactly(1, 2, 3, 4, 5, 6, 7);
    assertThat(assertOnlyKillerIsDead()).contains("died 7 times", "maxCrashes");
    broker.stop();
    broker.start();
    try (Connection client = connect("jms.clientID=app")) {
      assertThat(consumer(client.createSession(), source).receive(100)).isNull();
    }
  }

  @Test
  void aClientThatAllowsNoRedeliveryRejectsOnlyTheKiller() throws Exception {
    broker.start();
    send(QUEUE, WORK);

    runUntilDone(
        QUEUE, Session.SESSION_TRANSACTED, 1, "jms.redeliveryPolicy.maximumRedeliveries=0");

    assertThat(countsOfKiller).containsExactly(1, 2, 3);
    assertThat(assertOnlyKillerIsDead()).contains("exceeds redelivery policy limit");
  }

  @Test
  @Timeout(60) // such a client leaves its time limit to the broker
  void aConsumerWithoutAPrefetchGetsTheMessageAfterTheKiller() throws Exception {
    broker.withLevee(adapter -> adapter.setMaxCrashes(5)).start();
    send(QUEUE, WORK);

    runUntilDone(QUEUE, Session.CLIENT_ACKNOWLEDGE, 1, "jms.prefetchPolicy.all=0");

    assertOnlyKillerIsDead();
  }

  /** Returns a consumer that has the first of these suspects, and waits for the others. */
  private MessageConsumer withhold(Session session, List<String> texts) throws Exception {
    for (String text : texts) {
      Jms.send(session, QUEUE, text);
    }
    var inFlight = broker.service().getDestination(QUEUE).getDestinationStatistics().getInflight();
    for (int crashes = 0; crashes < 2; crashes++) {
      Connection client = connect("");
      receiveMessages(
          client.createSession(Session.CLIENT_ACKNOWLEDGE).createConsumer(QUEUE), texts.size());
      ((ActiveMQConnection) client).getTransport().narrow(Socket.class).close();
      until(() -> broker.service().getBroker().getClients().length == 1);
    }
    MessageConsumer consumer = session.createConsumer(QUEUE);
    until(() -> inFlight.getCount() == texts.size());
    return consumer;
  }

  @Test
  void waitingSuspectsStayWithinTheMemoryLimit() throws Exception {
    List<WeakReference<Object>> dispatched = new CopyOnWriteArrayList<>();
    BrokerPlugin spy =
        next ->
            new BrokerFilter(next) {
              @Override
              public void preProcessDispatch(MessageDispatch dispatch) {
                dispatched.add(new WeakReference<>(dispatch.getMessage()));
                super.preProcessDispatch(dispatch);
              }
            };
    broker.with(service -> service.setPlugins(new BrokerPlugin[] {spy}));
    broker.with(service -> service.getSystemUsage().getMemoryUsage().setLimit(1 << 20)).start();
    List<String> texts = IntStream.range(0, 120).mapToObj(i -> i + "x".repeat(50_000)).toList();
    try (Connection client = connect("")) {
      MessageConsumer consumer = withhold(client.createSession(), texts);

      System.gc();

      assertThat(dispatched.stream().map(WeakReference::get).distinct().count()).isLessThan(40);
      assertThat(Jms.receive(consumer, texts.size())).isEqualTo(texts);
    }
  }

  @Test
  void aPurgeTakesWaitingSuspects() throws Exception {
    broker.start();
    List<String> texts = IntStream.range(0, 300).mapToObj(String::valueOf).toList();
    try (Connection client = connect("")) {
      Session session = client.createSession();
      MessageConsumer consumer = withhold(session, texts);

      ((Queue) broker.service().getDestination(QUEUE)).purge();

      Jms.send(session, QUEUE, "next");
      for (String text = nextText(consumer); !text.equals("next"); text = nextText(consumer)) {
        done.add(text);
      }
      assertThat(done).isSubsetOf(texts).doesNotContain(texts.getLast());
      var figures = broker.service().getDestination(QUEUE).getDestinationStatistics();
      until(() -> figures.getInflight().getCount() == 0);
    }
  }

  @Test
  void withoutALimitTheKillerStays() throws Exception {
    broker.withLevee(adapter -> adapter.setMaxCrashes(-1)).start();
    send(QUEUE, WORK);

    runUntilDone(
        QUEUE, Session.SESSION_TRANSACTED, 1, "jms.redeliveryPolicy.maximumRedeliveries=-1");

    assertThat(countsOfKiller).hasSize(12);
    assertThat(broker.size(QUEUE)).isEqualTo(5);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new LeveePersistenceAdapter().setMaxCrashes(0))
        .withMessageContaining("-1 for no limit");
  }

  @Test
  void aKillerInTheDeadLetterQueueIsNotDiscarded() throws Exception {
    broker.start();
    send(DEAD_LETTERS, WORK);

    runUntilDone(DEAD_LETTERS, Session.CLIENT_ACKNOWLEDGE, 1, "");

    assertThat(countsOfKiller).hasSize(12);
    assertThat(broker.size(DEAD_LETTERS)).isEqualTo(5);
  }

  @Test
  void aKillerInsideABatchIsFoundAndTheBatchIsCompleted() throws Exception {
    broker.withLevee(adapter -> adapter.setMaxCrashes(5)).start();
    send(QUEUE, List.of("a", KILLER, "b", "c", "d", "e", "f"));

    runUntilDone(QUEUE, Session.SESSION_TRANSACTED, 3, "");

    assertOnlyKillerIsDead();
  }

  @Test
  void aSlowMessageOfAnotherConsumerInTheProcessIsSpared() throws Exception {
    broker.start();
    send(QUEUE, List.of(KILLER));
    send(SEEN, List.of("slow"));
    while (countsOfKiller.size() < 7) {
      Connection client = connect("");
      Session session = client.createSession(Session.CLIENT_ACKNOWLEDGE);
      assertThat(kills(nextMessage(session.createConsumer(QUEUE)))).isTrue();
      client.createSession(Session.CLIENT_ACKNOWLEDGE).createConsumer(SEEN).receive(100);
      crash(client);
    }

    try (Connection client = connect("")) {
      client.createSession().createConsumer(QUEUE);
      assertThat(nextText(client.createSession().createConsumer(SEEN))).isEqualTo("slow");
      deadKiller();
    }
  }

  @Test
  void crashesOfAnIdleConsumerCostAtMostItsOldestMessage() throws Exception {
    broker.start();
    List<String> texts = IntStream.range(0, 50).mapToObj(String::valueOf).toList();
    send(QUEUE, texts);
    for (int crashes = 0; crashes < 10; crashes++) {
      Connection client = connect("");
      var idle = (ActiveMQMessageConsumer) client.createSession().createConsumer(QUEUE);
      int expected = crashes < 2 ? 50 : 1;
      until(() -> idle.getMessageSize() >= expected);
      crash(client);
    }

    try (Connection client = connect("")) {
      Session session = client.createSession(Session.SESSION_TRANSACTED);
      List<Message> batch = receiveMessages(session.createConsumer(QUEUE), 49);
      assertThat(textsOf(batch)).isEqualTo(texts.subList(1, 50));
      assertThat(Jms.intsOf("JMSXDeliveryCount", batch.subList(1, 49))).containsOnly(2);
    }
  }

  @Test
  void anAmqpConsumerIsFreedOfItsKiller() throws Exception {
    broker.with(service -> service.addConnector("amqp://127.0.0.1:0").setName("amqp")).start();
    send(QUEUE, WORK);
    for (boolean finished = false; !finished && countsOfKiller.size() < 12; awaitNoClients()) {
      CountDownLatch lost = new CountDownLatch(1);
      Connection client;
      try (Relay relay = new Relay(broker.port("amqp"))) {
        client = new JmsConnectionFactory("amqp://127.0.0.1:" + relay.port()).createConnection();
        client.setExceptionListener(_ -> lost.countDown());
        client.start();
        finished = work(client.createSession(Session.SESSION_TRANSACTED), QUEUE, 1);
      }
      assertThat(lost.await(1, TimeUnit.MINUTES)).isTrue();
      client.close();
    }

    assertThat(countsOfKiller).containsExactly(1, 2, 3, 4, 5, 6, 7);
    assertOnlyKillerIsDead();
  }

  @Test
  void aStompConsumerIsFreedOfItsKiller() throws Exception {
    broker.with(service -> service.addConnector("stomp://127.0.0.1:0").setName("stomp")).start();
    send(QUEUE, WORK);
    for (int start = 0; start < 8; start++, awaitNoClients()) {
      try (Stomp client = new Stomp(broker.port("stomp"))) {
        client.subscribe("/queue/work", "client-individual");
        while (done.size() < 6) {
          StompFrame frame = client.receive();
          if (frame.getBody().equals(KILLER)) {
            break;
          }
          client.ack(frame);
          done.add(frame.getBody());
          until(() -> broker.size(QUEUE) <= WORK.size() - done.size());
        }
      }
    }

    assertOnlyKillerIsDead();
  }

  /**
   * Once the test has named a file and left, writes each message there, and dies at the killer. A
   * kill from outside could come after the trial's end, and would then not be blamed on it.
   */
  private static void consumeEmbedded(BrokerService service) {
    service.setBrokerName("embedded");
    Runnable consumer =
        () -> {
          try {
            Connection client = Jms.started("vm://embedded?create=false&waitForStart=60000");
            Path report = Path.of(nextText(client.createSession().createConsumer(START)));
            Files.writeString(report, "", APPEND);
            until(() -> service.getBroker().getClients().length == 1);
            Session session = client.createSession(Session.CLIENT_ACKNOWLEDGE);
            MessageConsumer work = session.createConsumer(QUEUE);
            for (Message message; (message = work.receive()) != null; message.acknowledge()) {
              String text = message.getBody(String.class);
              int count = message.getIntProperty("JMSXDeliveryCount");
              Files.writeString(report, text + count + "\n", APPEND);
              if (text.equals(KILLER)) {
                Runtime.getRuntime().halt(1);
              }
            }
          } catch (JMSException | IOException e) {
            throw new IllegalStateException(e);
          }
        };
    Thread.ofPlatform().daemon().start(consumer);
  }

  @Test
  void aMessageThatKillsAnEmbeddedBrokerIsDeadLettered(@TempDir Path reports) throws Exception {
    broker.start();
    send(QUEUE, List.of(KILLER, "a"));
    broker.stop();
    broker.with(KillerMessageTest::consumeEmbedded).withLevee(it -> it.setMaxCrashes(5)).forked();
    Path report = Files.createFile(reports.resolve("seen"));
    for (int start = 1; start <= 6; start++) {
      broker.kill();
      broker.start();
      try (Connection client = connect("jms.alwaysSyncSend=true")) {
        Session session = client.createSession();
        MessageProducer producer = session.createProducer(START);
        producer.setDeliveryMode(DeliveryMode.NON_PERSISTENT);
        producer.send(session.createTextMessage(report.toString()));
      }
      int starts = start;
      until(() -> Files.readAllLines(report).size() >= starts);
    }

    List<String> seen = Files.readAllLines(report);
    assertThat(seen).containsExactly("killer1", "killer2", "killer3", "killer4", "killer5", "a2");
    assertThat(deadKiller()).contains("died 5 times");
  }
}
