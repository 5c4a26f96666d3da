package io.levee.cli.edit;

import static io.levee.Branches.prepareBranch;
import static io.levee.Branches.xid;
import static io.levee.Commands.exitWith;
import static io.levee.Jms.receiveMessages;
import static io.levee.Tasks.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.BrokerSetups;
import io.levee.Stomp;
import io.levee.cli.Levee;
import io.levee.cli.console.Exit;
import io.levee.system.TestBroker;
import io.levee.system.TestBroker.Store;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.apache.activemq.broker.TransportConnector;
import org.apache.activemq.broker.region.DestinationStatistics;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.store.TopicMessageStore;
import org.apache.activemq.usage.MemoryUsage;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jms.listener.DefaultMessageListenerContainer;
import org.springframework.jms.listener.SessionAwareMessageListener;

/** {@code --dispatched} takes a message from its consumer, and the other messages go on. */
final class DispatchedEditTest {

  private static final ActiveMQQueue ORDERS = new ActiveMQQueue("orders");
  private static final ActiveMQQueue PARKED = new ActiveMQQueue("parked");
  private static final ActiveMQTopic EVENTS = new ActiveMQTopic("events");
  private static final int COUNT = 20;
  private static final long WAIT_MILLIS = 60_000;
  private static final String PARK = "move,orders,--to,parked,--selector,n = 0";
  private static final String RETRIES_FOR_EVER =
      "jms.redeliveryPolicy.maximumRedeliveries=-1&jms.redeliveryPolicy.initialRedeliveryDelay=50"
          + "&jms.redeliveryPolicy.redeliveryDelay=50";

  @TempDir private Path directory;
  private final List<AutoCloseable> clients = new ArrayList<>();
  private final List<Integer> committed = new CopyOnWriteArrayList<>();
  private final AtomicInteger attempts = new AtomicInteger();
  private TestBroker broker;
  private TransportConnector amqp;
  private TransportConnector stomp;

  /** Its consumers dead-letter a message whose redelivery count has risen. */
  private Session session;

  @BeforeEach
  void start() throws Exception {
    broker =
        BrokerSetups.forCommands(Store.LEVEE, directory)
            .with(service -> {
              amqp = service.addConnector("amqp://127.0.0.1:0");
              stomp = service.addConnector("stomp://127.0.0.1:0");
            })
            .start();
    session =
        broker
            .connect("jms.redeliveryPolicy.maximumRedeliveries=0")
            .createSession(Session.SESSION_TRANSACTED);
  }

  @AfterEach
  void stop() throws Exception {
    try {
      for (AutoCloseable client : clients) {
        client.close();
      }
    } finally {
      broker.close();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"tcp", "vm", "amqp"})
  void aWorkerCannotCommitWhatWasParked(String protocol) throws Exception {
    send(ORDERS);
    Connection worker =
        connect(
            switch (protocol) {
              case "tcp" -> new ActiveMQConnectionFactory(broker.url());
              case "vm" -> new ActiveMQConnectionFactory("vm://test?create=false");
              default -> new JmsConnectionFactory("amqp://127.0.0.1:" + port(amqp));
            },
            "worker\u001b[2J");
    Session work = worker.createSession(Session.SESSION_TRANSACTED);
    assertThat(number(work.createConsumer(ORDERS).receive(WAIT_MILLIS))).isZero();
    until(() -> statistics(ORDERS).getInflight().getCount() == COUNT);
    String address = protocol.equals("vm") ? " at vm://test" : " at tcp://127.0.0.1:";

    assertThat(edit(PARK + ",--yes", Exit.BAD))
        .contains("dispatched to consumer ID:", "of client worker", address, "--dispatched")
        .doesNotContain("\u001b");
    assertThat(edit(PARK + ",--dispatched,--dry-run", Exit.DONE))
        .contains("Would move 1 ", "Would disconnect consumer ID:", address);
    assertThat(statistics(ORDERS).getConsumers().getCount()).isOne();
    Levee.Result result = Levee.answering(() -> "yes", arguments(PARK + ",--dispatched"));

    assertThat(result.err()).anyMatch(line -> line.startsWith("Would disconnect consumer ID:"));
    assertThat(result.text()).contains("Moved 1 ", "Disconnected consumer ID:");
    assertThatThrownBy(work::commit).isInstanceOf(JMSException.class);
    assertOnlyTheFirstIsParked();
  }

  @Test
  void aStompTransactionThatHasAcknowledgedItIsRolledBack() throws Exception {
    send(ORDERS);
    Stomp worker = new Stomp(port(stomp));
    clients.add(worker);
    worker.subscribe("/queue/orders", "client-individual");
    String id = worker.receive().getHeaders().get("message-id");
    worker.begin("open");
    worker.sendFrame("ACK\ntransaction:open\nreceipt:1\nmessage-id:" + id + "\n\n\0");
    until(() -> worker.receive().getAction().equals("RECEIPT"));

    assertThat(edit(PARK + ",--dispatched,--yes", Exit.DONE)).contains("Moved 1 ");

    assertOnlyTheFirstIsParked();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anXaBranchKeepsItsMessageOnlyIfItIsPrepared(boolean prepared) throws Exception {
    send(ORDERS);
    XAConnection worker =
        (XAConnection) connect(new ActiveMQXAConnectionFactory(broker.url()), "worker");
    XASession work = worker.createXASession();
    XAResource resource = work.getXAResource();
    Xid xid = xid(1);
    resource.start(xid, XAResource.TMNOFLAGS);
    assertThat(number(work.createConsumer(ORDERS).receive(WAIT_MILLIS))).isZero();
    resource.end(xid, XAResource.TMSUCCESS);

    if (prepared) {
      resource.prepare(xid);
      assertThat(edit(PARK + ",--dispatched,--yes", Exit.BAD))
          .contains("Moved 0 ", "in-doubt XA branch")
          .doesNotContain("Disconnected");
      resource.commit(xid, false);
      assertThat(List.of(broker.size(ORDERS), broker.size(PARKED))).containsExactly(COUNT - 1L, 0L);
    } else {
      assertThat(edit(PARK + ",--dispatched,--yes", Exit.DONE)).contains("Moved 1 ");
      assertThatThrownBy(() -> resource.prepare(xid)).isInstanceOf(XAException.class);
      assertOnlyTheFirstIsParked();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void workersThatRollBackAndReconnectGoOn(int workers) throws Exception {
    for (int i = 0; i < workers; i++) {
      Session work = connect(failover(), "worker" + i).createSession(Session.SESSION_TRANSACTED);
      rollBackTheFirst(work, work.createConsumer(ORDERS));
    }
    send(ORDERS);
    until(() -> attempts.get() > 2);

    assertThat(edit(PARK + ",--dispatched,--yes", Exit.DONE))
        .contains("Moved 1 ")
        .containsOnlyOnce("Disconnected");

    until(() -> committed.size() == COUNT - 1);
    // During a redelivery, the client itself can reorder what it has prefetched.
    assertThat(committed).containsExactlyInAnyOrderElementsOf(others());
    assertThat(List.of(broker.size(ORDERS), broker.size(PARKED), deadLetters()))
        .containsExactly(0L, 1L, 0L);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 75}) // above the mark, its messages come back from the store
  void aDurableSubscriberThatReconnectsGoesOnAlone(int memoryPercent) throws Exception {
    MemoryUsage memory = broker.service().getSystemUsage().getMemoryUsage();
    memory.increaseUsage(memory.getLimit() / 100 * memoryPercent);
    Session work = connect(failover(), "worker").createSession(Session.SESSION_TRANSACTED);
    rollBackTheFirst(work, work.createDurableSubscriber(EVENTS, "audit"));
    Session healthy = connect(failover(), "other").createSession();
    MessageConsumer other = healthy.createDurableSubscriber(EVENTS, "audit");
    send(EVENTS);
    until(() -> attempts.get() > 2);
    String delete = "delete,events,--subscription,worker:audit,--selector,n = 0";

    assertThat(edit(delete + ",--yes", Exit.BAD)).contains("of client worker at ", "--dispatched");
    assertThat(edit(delete + ",--dispatched,--dry-run", Exit.DONE))
        .containsOnlyOnce("Would disconnect");
    assertThat(edit(delete + ",--dispatched,--yes", Exit.DONE))
        .contains("Deleted 1 ", "of client worker at ")
        .doesNotContain("of client other");

    until(() -> committed.size() == COUNT - 1);
    assertThat(committed).containsExactlyInAnyOrderElementsOf(others());
    assertThat(number(other.receive(WAIT_MILLIS))).isZero();
    assertThat(deadLetters()).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aHungSubscribersMessageIsParkedAndReturnsToItAlone(boolean online) throws Exception {
    Session work = connect(direct(), "worker").createSession(Session.SESSION_TRANSACTED);
    MessageConsumer hung = work.createDurableSubscriber(EVENTS, "audit");
    assertThat(drain("other", 0)).isEmpty();
    send(EVENTS);
    Message poison = hung.receive(WAIT_MILLIS);
    String park = "move,events,--subscription,worker:audit,--selector,n = 0,--yes,--to,";

    edit(park + "topic://elsewhere,--dispatched", Exit.FAILED);
    assertThat(edit(park + "parked", Exit.BAD)).contains("of client worker at ", "--dispatched");
    assertThat(editOrRestart(online, park + (online ? "parked,--dispatched" : "parked")))
        .contains("Moved 1 message from subscription worker:audit of topic://events");

    assertThatThrownBy(work::commit).isInstanceOf(JMSException.class);
    assertThat(counts()).containsExactly(COUNT - 1, COUNT, 1);
    assertThat(drain("worker", COUNT - 1)).map(DispatchedEditTest::number).isEqualTo(others());
    restart();
    assertThat(counts()).containsExactly(0, COUNT, 1);

    assertThat(editOrRestart(online, "dlq retry,parked,--all,--yes"))
        .contains("Retried 1 ", "1 message to subscription worker:audit of topic://events")
        .doesNotContain(" to topic://");

    // The retry is parked again while no consumer has it, and nothing else holds it.
    assertThat(editOrRestart(online, park + "parked")).contains("Moved 1 ");
    assertThat(drain("other", COUNT))
        .map(DispatchedEditTest::number)
        .isEqualTo(IntStream.range(0, COUNT).boxed().toList());
    assertThat(editOrRestart(online, "dlq retry,parked,--all,--yes")).contains("Retried 1 ");
    assertThat(drain("worker", 1))
        .map(Message::getJMSMessageID)
        .containsExactly(poison.getJMSMessageID());
    restart();
    assertThat(counts()).containsExactly(0, 0, 0);
    assertThat(deadLetters()).isZero();
  }

  @Test
  void aSubscriptionKeepsWhatAPreparedBranchHolds() throws Exception {
    XASession work =
        ((XAConnection) connect(new ActiveMQXAConnectionFactory(broker.url()), "worker"))
            .createXASession();
    MessageConsumer consumer = work.createDurableSubscriber(EVENTS, "audit");
    send(EVENTS);
    Xid xid = xid(1);
    prepareBranch(
        work.getXAResource(),
        xid,
        () -> assertThat(number(consumer.receive(WAIT_MILLIS))).isZero());

    assertThat(
            edit(
                "move,events,--subscription,worker:audit,--to,parked,--all,--dispatched,--yes",
                Exit.BAD))
        .contains("Moved " + (COUNT - 1), "Left 1 message: held by the in-doubt XA branch");

    MessageConsumer parked = session.createConsumer(PARKED);
    for (int expected : others()) {
      assertThat(number(parked.receive(WAIT_MILLIS))).isEqualTo(expected);
    }
    session.commit();
    assertThat(broker.size(PARKED)).isZero();
  }

  private ConnectionFactory direct() {
    return new ActiveMQConnectionFactory(broker.url());
  }

  private List<Message> drain(String client, int count) throws JMSException {
    try (Connection connection = connect(direct(), client)) {
      Session work = connection.createSession(Session.SESSION_TRANSACTED);
      List<Message> received =
          receiveMessages(work.createDurableSubscriber(EVENTS, "audit"), count);
      work.commit();
      return received;
    }
  }

  /** What waits for the worker and for the other subscriber, and what is parked. */
  private List<Integer> counts() throws Exception {
    TopicMessageStore topic =
        (TopicMessageStore) broker.service().getDestination(EVENTS).getMessageStore();
    return List.of(
        topic.getMessageCount("worker", "audit"),
        topic.getMessageCount("other", "audit"),
        (int) broker.size(PARKED));
  }

  private void restart() throws Exception {
    broker.close();
    start();
  }

  private String editOrRestart(boolean online, String command) throws Exception {
    if (online) {
      return edit(command, Exit.DONE);
    }
    broker.close();
    Levee.Result result =
        Levee.run(Stream.of(arguments(command)).filter(word -> !word.equals("--online")).toArray());
    start();
    assertThat(result.status()).as("%s: %s", command, result).isEqualTo(Exit.DONE);
    return result.text();
  }

  @Test
  void aContainerGoesOnWhileOneOfItsListenersHangs() throws Exception {
    CountDownLatch end = new CountDownLatch(1);
    DefaultMessageListenerContainer container = new DefaultMessageListenerContainer();
    container.setConnectionFactory(new ActiveMQConnectionFactory(broker.url()));
    container.setDestination(ORDERS);
    container.setSessionTransacted(true);
    container.setConcurrentConsumers(2);
    container.setRecoveryInterval(1);
    container.setReceiveTimeout(50);
    container.setMessageListener(
        (SessionAwareMessageListener<Message>)
            (message, _) -> {
              if (number(message) > 0) {
                committed.add(number(message));
                return;
              }
              attempts.incrementAndGet();
              until(() -> end.getCount() == 0);
            });
    clients.add(end::countDown);
    clients.add(container::shutdown);
    container.afterPropertiesSet();
    container.start();
    until(() -> statistics(ORDERS).getConsumers().getCount() == 2);
    send(ORDERS);
    until(() -> attempts.get() == 1 && broker.size(ORDERS) == COUNT / 2);

    assertThat(edit(PARK + ",--dispatched,--yes", Exit.DONE)).contains("Moved 1 ");

    until(() -> broker.size(ORDERS) == 0);
    assertThat(committed).containsExactlyInAnyOrderElementsOf(others());
    assertThat(List.of(broker.size(PARKED), deadLetters(), attempts.longValue()))
        .containsExactly(1L, 0L, 1L);
  }

  @Test
  void aPausedQueueStaysPausedAndTheOptionNeedsOnline() throws Exception {
    send(ORDERS);
    Queue queue = (Queue) broker.service().getDestination(ORDERS);
    queue.pauseDispatch();

    assertThat(edit("delete,orders,--selector,n = 0,--dispatched,--yes", Exit.DONE))
        .contains("Deleted 1 ");

    assertThat(queue.isDispatchPaused()).isTrue();
    assertThat(Levee.run("delete", directory, "orders", "--id", "1/2", "--dispatched").err())
        .anyMatch(line -> line.contains("--dispatched needs --online"));
  }

  private void rollBackTheFirst(Session work, MessageConsumer consumer) throws JMSException {
    consumer.setMessageListener(message -> {
      try {
        if (number(message) == 0) {
          attempts.incrementAndGet();
          work.rollback();
        } else {
          work.commit();
          committed.add(number(message));
        }
      } catch (JMSException e) {
        throw new IllegalStateException(e);
      }
    });
  }

  private void assertOnlyTheFirstIsParked() throws Exception {
    assertThat(List.of(broker.size(ORDERS), broker.size(PARKED))).containsExactly(COUNT - 1L, 1L);
    MessageConsumer next = session.createConsumer(ORDERS);
    for (int expected : others()) {
      Message message = next.receive(WAIT_MILLIS);
      assertThat(number(message)).isEqualTo(expected);
      assertThat(message.getJMSRedelivered()).isTrue();
    }
    assertThat(number(session.createConsumer(PARKED).receive(WAIT_MILLIS))).isZero();
    session.commit();
    assertThat(List.of(broker.size(ORDERS), deadLetters())).containsOnly(0L);
  }

  private static List<Integer> others() {
    return IntStream.range(1, COUNT).boxed().toList();
  }

  private void send(Destination destination) throws JMSException {
    MessageProducer producer = session.createProducer(destination);
    for (int n = 0; n < COUNT; n++) {
      Message message = session.createTextMessage("order");
      message.setIntProperty("n", n);
      producer.send(message);
    }
    session.commit();
  }

  private ConnectionFactory failover() {
    return new ActiveMQConnectionFactory("failover:(" + broker.url() + ")?" + RETRIES_FOR_EVER);
  }

  private Connection connect(ConnectionFactory factory, String clientId) throws JMSException {
    Connection connection = factory.createConnection();
    clients.add(() -> {
      try {
        connection.close();
      } catch (JMSException disconnected) {
        broker.note("Closing " + clientId + ": " + disconnected);
      }
    });
    connection.setClientID(clientId);
    connection.start();
    return connection;
  }

  private static int port(TransportConnector connector) throws Exception {
    return connector.getConnectUri().getPort();
  }

  private static int number(Message message) throws JMSException {
    return message.getIntProperty("n");
  }

  private DestinationStatistics statistics(ActiveMQDestination name) throws Exception {
    return broker.service().getDestination(name).getDestinationStatistics();
  }

  private long deadLetters() throws Exception {
    return broker.size(new ActiveMQQueue("ActiveMQ.DLQ"));
  }

  /** The words of {@code command} are separated by commas, and DIR follows the first. */
  private Object[] arguments(String command) {
    List<String> words = List.of(command.split(","));
    return Stream.of(
            List.of(words.get(0).split(" ")),
            List.of(directory, "--online"),
            words.subList(1, words.size()))
        .flatMap(List::stream)
        .toArray();
  }

  private String edit(String command, int status) {
    return exitWith(status, arguments(command)).text();
  }
}
