package io.levee.activemq;

import static io.levee.Branches.prepareBranch;
import static io.levee.Branches.xid;
import static io.levee.Commands.succeed;
import static io.levee.Jms.intsOf;
import static io.levee.Jms.receiveMessages;
import static io.levee.Jms.started;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.levee.BrokerSetups;
import io.levee.Segments;
import io.levee.activemq.schema.BrokerCollections;
import io.levee.cli.Levee;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.PageRequest;
import io.levee.store.StoreTransaction;
import io.levee.store.StoredMessage;
import io.levee.system.Setups;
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
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.apache.activemq.ScheduledMessage;
import org.apache.activemq.broker.region.DurableTopicSubscription;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.policy.VMPendingQueueMessageStoragePolicy;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A message that cannot be read pauses its own destination, until the logged command has run. */
@Tag("slow")
final class DamagedMessageTest {

  private static final ActiveMQQueue ORDERS = new ActiveMQQueue("orders");
  private static final ActiveMQQueue OTHER = new ActiveMQQueue("other");
  private static final ActiveMQTopic NEWS = new ActiveMQTopic("news");

  @TempDir private Path root;
  private Path data;
  @AutoClose private TestBroker broker;
  private Logged log;
  private int bodyChars = 400;
  private final List<String> ids = new ArrayList<>();

  @BeforeEach
  void prepare() {
    data = root.resolve("it's $(here)");
    broker = TestBroker.levee(data);
    log = Logged.fromNowOn();
  }

  @Test
  void aQueuePausesAtItsDamagedMessagesAndGoesOnAfterTheCommand() throws Exception {
    broker.with(service -> Setups.defaultPolicy(service).setExpireMessagesPeriod(20)).start();
    send(ORDERS, 0, 300);
    send(OTHER, 1000, 1002);
    restartWithDamage(250, 251);

    MessageConsumer consumer = session().createConsumer(ORDERS);
    assertThat(receive(consumer, 250)).isEqualTo(numbers(0, 250));
    awaitPaused("queue://orders");
    send(ORDERS, 300, 305);
    assertThat(drain(OTHER)).containsExactly(1000, 1001);
    assertThat(session().createBrowser(ORDERS).getEnumeration().hasMoreElements()).isFalse();
    assertThat(consumer.receiveNoWait()).isNull();
    assertThat(errors())
        .singleElement()
        .asString()
        .contains("queue://orders is paused", "message 1/251 of queue://orders", ids.get(250));

    assertThat(runLoggedCommand().text()).contains("Set aside 2 damaged records");

    assertThat(receive(consumer, 53)).isEqualTo(numbers(252, 305));
    assertThat(broker.adapter().pausedDestinations()).contains(Set.of());
    await().until(() -> broker.size(ORDERS) == 0);
    consumer.close();
    send(ORDERS, 305, 306);
    Levee.Result browsed = succeed("browse", store(), "orders");
    assertThat(browsed.text()).contains(ids.getLast());

    broker.stop();
    broker.start();
    assertThat(broker.size(ORDERS)).isEqualTo(1);
    assertThat(drain(ORDERS)).containsExactly(305);
    assertThat(errors()).hasSize(1);

    broker.stop();
    assertThat(flip(250, "Number")).as("the damaged bytes are kept").isOne();
    broker.start();
    assertThat(drain(ORDERS)).as("what is readable again is delivered").containsExactly(250);
  }

  @Test
  void theCommandWorksOnAStoppedStoreAndTakesNoReadableMessage() throws Exception {
    broker.start();
    send(ORDERS, 0, 3);
    restartWithDamage(0);
    assertThat(drain(ORDERS)).isEmpty();
    awaitPaused("queue://orders");
    broker.stop();

    String damaged = loggedCommand().get(2);
    String readable = damaged.substring(0, damaged.length() - 1) + "2";
    assertThat(Levee.run("skip", store(), readable).status()).isEqualTo(1);
    assertThat(Levee.run("skip", store(), "00").status()).isEqualTo(1);
    assertThat(Levee.run("skip", store(), "1/1").status()).isEqualTo(2);
    runLoggedCommand();
    assertThat(Levee.run("skip", store(), damaged).status()).isEqualTo(1);
    Levee.Result exported = Levee.run("export", store(), root.resolve("export.jsonl"));
    assertThat(exported.status()).as("%s", exported).isOne();
    assertThat(root.resolve("export.jsonl")).content().contains(ids.get(1), ids.get(2));

    broker.start();
    assertThat(drain(ORDERS)).containsExactly(1, 2);
    broker.stop();
    Levee.Result repaired = Levee.run("repair", store(), "--to", root.resolve("repaired"));
    assertThat(repaired.text()).contains("queue://orders: 0 saved, 1 lost");
  }

  @ParameterizedTest
  @ValueSource(strings = {"chunk", "header", "chunk of a branch"})
  void aMessageWithAnIntactRecordMovesToAChannel(String damage) throws Exception {
    bodyChars = damage.equals("chunk") ? 300_000 : 400;
    broker.start();
    if (damage.endsWith("branch")) {
      Xid xid = prepare(session -> send(session, ORDERS, 0, 3));
      try (XAConnection connection = xaConnection()) {
        connection.createXASession().getXAResource().commit(xid, false);
      }
    } else {
      send(ORDERS, 0, 3);
    }
    if (damage.startsWith("chunk")) {
      restartWithDamage(1);
    } else {
      broker.stop();
      truncateHeaderOfSecond();
      broker.start();
    }

    MessageConsumer consumer = session().createConsumer(ORDERS);
    assertThat(receive(consumer, 1)).containsExactly(0);
    awaitPaused("queue://orders");
    assertThat(errors()).singleElement().asString().contains("1/2 of queue://orders", ids.get(1));
    runLoggedCommand();

    assertThat(receive(consumer, 1)).containsExactly(2);
    await().until(() -> broker.size(ORDERS) == 0);
    Levee.Result retried =
        Levee.run("dlq", "retry", store(), "dlc://damaged", "--all", "--online", "--yes");
    // A branch's message cannot even be listed.
    assertThat(retried.toString())
        .contains(damage.endsWith("branch") ? "is damaged at byte" : "Left 1 message: damaged");
    Levee.Result exported = Levee.run("export", store(), root.resolve("export.jsonl"));
    // A header that does not decode is exported as its bytes.
    assertThat(exported.status()).as("%s", exported).isEqualTo(damage.equals("header") ? 0 : 1);
    Levee.Result purged = Levee.run("purge", store(), "dlc://damaged", "--online", "--yes");
    assertThat(purged.text()).as("%s", purged).contains("1 message");
  }

  @Test
  void aBrowseReportsTheDamagedMessageThatEndsIt() throws Exception {
    broker.start();
    send(ORDERS, 0, 5);
    restartWithDamage(3);
    Connection connection = broker.connect("");
    CompletableFuture<JMSException> reported = new CompletableFuture<>();
    connection.setExceptionListener(reported::complete);

    Enumeration<?> shown = connection.createSession().createBrowser(ORDERS).getEnumeration();

    assertThat(Collections.list(shown)).hasSize(3);
    assertThat(reported.get()).hasMessageContaining("has failed after 3 messages");
    assertThatIllegalStateException()
        .isThrownBy(broker.service().getDestination(ORDERS)::browse)
        .withMessageContaining("has failed after 3 messages");
    assertThat(receive(connection.createSession().createConsumer(ORDERS), 3))
        .isEqualTo(numbers(0, 3));
  }

  private void truncateHeaderOfSecond() {
    try (MessageStore store = LevelDbMessageStore.open(store(), StoreOptions.DEFAULT)) {
      StoredMessage second =
          store.browse(Destination.queue("orders"), PageRequest.first(2).inLane(1)).items().get(1);
      StoreTransaction change = store.begin();
      change.updateHeader(second.position(), Bytes.copyOf(second.header().toArray(), 0, 20));
      change.commit();
    }
  }

  @Test
  void newMessagesDoNotOvertakeInAQueueWithAVmCursor() throws Exception {
    broker.with(service ->
        Setups.defaultPolicy(service)
            .setPendingQueuePolicy(new VMPendingQueueMessageStoragePolicy()));
    broker.start();
    send(ORDERS, 0, 3);
    restartWithDamage(1);
    send(ORDERS, 3, 4);

    assertThat(drain(ORDERS)).containsExactly(0);
    runLoggedCommand();
    assertThat(receive(session().createConsumer(ORDERS), 2)).containsExactly(2, 3);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyTheSubscriptionsThatWaitForItPause(boolean priorities) throws Exception {
    broker.with(service -> {
      Setups.defaultPolicy(service).setPrioritizedMessages(priorities);
      Setups.defaultPolicy(service).setExpireMessagesPeriod(20);
    });
    broker.start();
    for (String name : List.of("slow", "offline")) {
      subscriber(name, null).close();
    }
    subscriber("choosy", "number <> 2").close();
    send(NEWS, 0, 5);
    restartWithDamage(2);

    MessageConsumer slow = subscriber("slow", null);
    assertThat(receive(slow, 2)).containsExactly(0, 1);
    awaitPaused("topic://news");
    send(NEWS, 5, 6);
    assertThat(receive(subscriber("choosy", "number <> 2"), 5)).containsExactly(0, 1, 3, 4, 5);
    assertThat(slow.receiveNoWait()).isNull();
    runLoggedCommand();

    assertThat(receive(slow, 3)).containsExactly(3, 4, 5);
    assertThat(receive(subscriber("offline", null), 5)).containsExactly(0, 1, 3, 4, 5);
    assertThat(pendingSizes()).containsExactly(0, 0, 0);
    broker.stop();
    broker.start();
    assertThat(pendingSizes()).containsExactly(0, 0, 0);
    assertThat(errors()).hasSize(1);
  }

  private List<Integer> pendingSizes() throws Exception {
    return broker.service().getDestination(NEWS).getConsumers().stream()
        .map(each -> ((DurableTopicSubscription) each).getPendingQueueSize())
        .toList();
  }

  @Test
  void aPurgedMessageStopsNoBackgroundWorkAndIsLoggedOnce() throws Exception {
    broker.start();
    send(ORDERS, 0, 2);
    send(OTHER, 2, 3);
    broker.stop();
    assertThat(flip(0, "number")).isOne();

    StoreOptions busy = StoreOptions.DEFAULT.withHousekeepingIntervalMillis(1);
    try (MessageStore store = LevelDbMessageStore.open(store(), busy)) {
      store.purge(Destination.queue("orders"));
      await().until(() -> log.has("Housekeeping failed"));
      store.reclaimSpace();
      assertThat(store.scrubber().orElseThrow().startPass().get().findings()).isNotEmpty();
    }

    assertThat(log.lines()).filteredOn(line -> line.contains("Housekeeping failed")).hasSize(1);
    broker.start();
    assertThat(drain(OTHER)).containsExactly(2);
  }

  @Test
  void lowerPrioritiesWaitAndAJmxOperationNamesTheCommand() throws Exception {
    broker.with(service -> Setups.defaultPolicy(service).setPrioritizedMessages(true)).start();
    Session session = session();
    int number = 0;
    for (int priority : new int[] {1, 4, 4, 4, 9}) {
      Message message = message(session, number++);
      session.createProducer(ORDERS).send(message, DeliveryMode.PERSISTENT, priority, 0);
    }
    restartWithDamage(2);

    assertThat(drain(ORDERS)).containsExactly(4, 1);
    Queue queue = (Queue) broker.service().getRegionBroker().getDestinationMap().get(ORDERS);
    assertThatThrownBy(() -> queue.removeMatchingMessages("number = 3"))
        .hasMessageContaining("levee skip");
    runLoggedCommand();

    assertThat(drain(ORDERS)).containsExactly(3, 0);
  }

  @Test
  void aReplayWaitsAtADamagedMessage() throws Exception {
    broker.with(BrokerSetups.logTopic("news")).start();
    send(NEWS, 0, 3);
    restartWithDamage(1);

    MessageConsumer replay = session().createConsumer(NEWS, "levee_from = 'beginning'");
    assertThat(receive(replay, 1)).containsExactly(0);
    awaitPaused("log://topic://news");
    MessageConsumer live = session().createConsumer(NEWS);
    send(NEWS, 3, 4);
    assertThat(receive(live, 1)).containsExactly(3);
    assertThat(replay.receiveNoWait()).isNull();
    runLoggedCommand();

    assertThat(receive(replay, 2)).containsExactly(2, 3);
    assertThat(errors()).hasSize(1);
  }

  @Test
  void theOtherJobsFire() throws Exception {
    broker.with(Setups.SCHEDULER).start();
    Session session = session();
    for (int number = 0; number < 3; number++) {
      Message message = message(session, number);
      message.setLongProperty(ScheduledMessage.AMQ_SCHEDULED_DELAY, 3_600_000);
      session.createProducer(ORDERS).send(message);
    }
    restartWithDamage(0);
    session = session();
    Message soon = message(session, 3);
    soon.setLongProperty(ScheduledMessage.AMQ_SCHEDULED_DELAY, 1);
    session.createProducer(ORDERS).send(soon);

    assertThat(receive(session.createConsumer(ORDERS), 1)).containsExactly(3);
    awaitPaused("scheduler://JMS");
    send(OTHER, 4, 5);
    Levee.Result listed = Levee.run("browse", store(), "other");
    assertThat(listed.status()).as("%s", listed).isZero();
    Levee.Result moved =
        Levee.run("move", store(), "other", "--to", "parked", "--all", "--online", "--yes");
    assertThat(moved.text()).as("%s", moved).contains("Moved 1 ");
    runLoggedCommand();

    awaitPaused();
    assertThat(broker.service().getJobSchedulerStore().getJobScheduler("JMS").getAllJobs())
        .hasSize(2);
    assertThat(errors()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aBranchThatHoldsItCanEndAfterTheCommand(boolean commit) throws Exception {
    broker.start();
    send(ORDERS, 0, 3);
    Xid xid = prepare(session -> receive(session.createConsumer(ORDERS), 2));
    restartWithDamage(0);

    assertThat(drain(ORDERS)).containsExactly(2);
    runLoggedCommand();
    try (XAConnection connection = xaConnection()) {
      XAResource resource = connection.createXASession().getXAResource();
      if (commit) {
        resource.commit(xid, false);
      } else {
        resource.rollback(xid);
      }
    }

    send(ORDERS, 3, 4);
    List<Integer> expected = commit ? List.of(3) : List.of(1, 3);
    assertThat(receive(session().createConsumer(ORDERS), expected.size())).isEqualTo(expected);
  }

  @ParameterizedTest(name = "the store has had a transaction in parts: {0}")
  @ValueSource(booleans = {false, true})
  void aBranchThatSendsItStopsNothingElse(boolean hadParts) throws Exception {
    broker.start();
    if (hadParts) {
      broker.stop();
      try (MessageStore store = LevelDbMessageStore.open(store(), StoreOptions.DEFAULT)) {
        store.collections().declare(BrokerCollections.PARTS);
      }
      broker.start();
    }
    Xid xid =
        prepare(session -> {
          for (int number = 0; number < 3; number++) {
            Message message = session.createMessage();
            message.setStringProperty("note", text(number));
            session.createProducer(ORDERS).send(message);
          }
        });
    restartWithDamage(1);

    try (XAConnection connection = xaConnection()) {
      XAResource resource = connection.createXASession().getXAResource();
      assertThatThrownBy(() -> resource.commit(xid, false)).isInstanceOf(XAException.class);
    }
    send(ORDERS, 3, 4);
    assertThat(drain(ORDERS)).containsExactly(3);
    runLoggedCommand("--yes");
    awaitPaused();
  }

  @Test
  void onRequestTheBrokerSkipsDamagedMessagesAndKeepsThem() throws Exception {
    broker.withLevee(adapter -> adapter.setSkipDamagedMessages(true)).start();
    send(ORDERS, 0, 3);
    restartWithDamage(1);

    assertThat(drain(ORDERS)).containsExactly(0, 2);
    assertThat(errors()).singleElement().asString().contains("Skipping", ids.get(1));
    assertThat(broker.adapter().pausedDestinations()).contains(Set.of());
    assertThat(broker.adapter().createQueueMessageStore(ORDERS).getMessageCount()).isOne();
  }

  @Test
  void aClusterHealsInsteadOfPausing() throws Exception {
    try (TestCluster cluster = BrokerSetups.cluster(root, "a", "b", "c")) {
      cluster.each(node -> node.with(service -> Setups.defaultPolicy(service).setUseCache(false)));
      broker = cluster.start().awaitLeader();
      broker.service();
      send(ORDERS, 0, 3);
      cluster.awaitCaughtUp();
      TestBroker damaged = broker;
      assertThat(flip(1, "number")).isOne();

      String url = cluster.url() + "?maxReconnectDelay=50";
      try (Connection connection = started(url)) {
        assertThat(receive(connection.createSession().createConsumer(ORDERS), 3))
            .containsExactly(0, 1, 2);
      }

      assertThat(cluster.awaitLeader()).isNotSameAs(damaged);
      await().until(() -> log.has("recovers from its peers"));
      await()
          .until(() -> damaged.status().health().filter(it -> it.damage().isEmpty()).isPresent());
      assertThat(log.has("levee skip")).isFalse();
    }
  }

  private interface Work {
    void in(XASession session) throws Exception;
  }

  private Xid prepare(Work work) throws Exception {
    Xid xid = xid(7);
    try (XAConnection connection = xaConnection()) {
      connection.start();
      XASession session = connection.createXASession();
      prepareBranch(session.getXAResource(), xid, () -> work.in(session));
    }
    return xid;
  }

  private XAConnection xaConnection() throws JMSException {
    return new ActiveMQXAConnectionFactory(broker.url()).createXAConnection();
  }

  private Session session() throws JMSException {
    return broker.connect("jms.sendAcksAsync=false").createSession();
  }

  private MessageConsumer subscriber(String name, String selector) throws JMSException {
    Connection connection = broker.connect("jms.sendAcksAsync=false&jms.clientID=" + name);
    return connection.createSession().createDurableSubscriber(NEWS, name, selector, false);
  }

  private String text(int number) {
    return "number " + number + "." + "x".repeat(bodyChars);
  }

  private Message message(Session session, int number) throws JMSException {
    Message message = session.createTextMessage(text(number));
    message.setIntProperty("number", number);
    return message;
  }

  private void send(ActiveMQDestination target, int from, int until) throws JMSException {
    boolean many = until - from > 10;
    try (Session session = broker.connect("").createSession(many, Session.AUTO_ACKNOWLEDGE)) {
      send(session, target, from, until);
      if (many) {
        session.commit();
      }
    }
  }

  private void send(Session session, ActiveMQDestination target, int from, int until)
      throws JMSException {
    MessageProducer producer = session.createProducer(target);
    for (int number = from; number < until; number++) {
      Message message = message(session, number);
      producer.send(message, DeliveryMode.PERSISTENT, 4, 3_600_000);
      ids.add(message.getJMSMessageID());
    }
  }

  private static List<Integer> receive(MessageConsumer consumer, int count) throws JMSException {
    return intsOf("number", receiveMessages(consumer, count));
  }

  private List<Integer> drain(ActiveMQQueue queue) throws Exception {
    return intsOf("number", QueueDrain.messages(broker.service(), session(), queue));
  }

  private static List<Integer> numbers(int from, int until) {
    return IntStream.range(from, until).boxed().toList();
  }

  private Path store() {
    return broker.directory().resolve("store");
  }

  private void restartWithDamage(int... numbers) throws Exception {
    broker.stop();
    for (int number : numbers) {
      assertThat(flip(number, "number")).as("segments with the message").isOne();
    }
    broker.start();
  }

  /** Flips the bit that tells "number" from "Number" in a message's text. */
  private int flip(int number, String word) throws IOException {
    return Segments.overwrite(store(), word + " " + number + ".x", word.charAt(0) ^ 0x20);
  }

  private void awaitPaused(String... addresses) {
    await().until(() -> broker.adapter().pausedDestinations().get(), Set.of(addresses)::equals);
  }

  private List<String> errors() {
    return log.lines().stream().filter(line -> line.contains("ERROR")).toList();
  }

  /** The arguments that a shell makes of the end of the error. */
  private List<String> loggedCommand() throws Exception {
    await().until(() -> !errors().isEmpty());
    String line = errors().get(0);
    String arguments = line.substring(line.indexOf("run: levee ") + "run: levee ".length());
    Process shell = new ProcessBuilder("sh", "-c", "printf '%s\\n' " + arguments).start();
    return new String(shell.getInputStream().readAllBytes(), UTF_8).lines().toList();
  }

  private Levee.Result runLoggedCommand(String... more) throws Exception {
    return succeed(Stream.concat(loggedCommand().stream(), Stream.of(more)).toArray());
  }
}
