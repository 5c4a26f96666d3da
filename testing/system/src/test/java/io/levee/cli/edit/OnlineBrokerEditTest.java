package io.levee.cli.edit;

import static io.levee.Branches.xid;
import static io.levee.BrokerSetups.compositeQueue;
import static io.levee.BrokerSetups.policyOf;
import static io.levee.BrokerSetups.setVirtual;
import static io.levee.Jms.nextMessage;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import io.levee.BrokerSetups;
import io.levee.Pages;
import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.activemq.StoreQuota;
import io.levee.activemq.destination.DestinationStore;
import io.levee.cli.Levee;
import io.levee.cli.console.Exit;
import io.levee.system.TestBroker;
import io.levee.system.TestBroker.Setup;
import io.levee.system.TestBroker.Store;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageFormatRuntimeException;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.region.BaseDestination;
import org.apache.activemq.broker.region.DurableTopicSubscription;
import org.apache.activemq.broker.region.RegionBroker;
import org.apache.activemq.broker.region.Topic;
import org.apache.activemq.broker.region.policy.IndividualDeadLetterStrategy;
import org.apache.activemq.broker.region.policy.PolicyEntry;
import org.apache.activemq.broker.region.policy.PolicyMap;
import org.apache.activemq.broker.region.policy.VMPendingQueueMessageStoragePolicy;
import org.apache.activemq.broker.region.virtual.CompositeQueue;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The edits with {@code --online} on a running broker. */
@Tag("slow")
final class OnlineBrokerEditTest {

  private static final ActiveMQQueue ORDERS = new ActiveMQQueue("orders");
  private static final ActiveMQQueue PARKED = new ActiveMQQueue("parked");
  private static final ActiveMQQueue DLQ = new ActiveMQQueue("ActiveMQ.DLQ");
  private static final ActiveMQTopic EVENTS = new ActiveMQTopic("events");
  private static final int MESSAGES = 900;
  private static final int END = -1;
  private static final long WAIT_MILLIS = 60_000;

  /** Where the broker has a queue's messages. In each case some wait for a consumer too. */
  enum Backlog {
    CACHED,
    BEYOND_THE_MEMORY_LIMIT,
    FROM_BEFORE_THE_START,
    PRIORITIZED,
    IN_A_VM_CURSOR
  }

  @TempDir private Path directory;
  private final List<Setup<BrokerService>> setUps = new ArrayList<>();
  private TestBroker broker;
  private Session session;

  private void start() throws Exception {
    start(adapter -> {});
  }

  private void start(Setup<LeveePersistenceAdapter> settings) throws Exception {
    stop();
    broker = BrokerSetups.forCommands(Store.LEVEE, directory).withLevee(settings);
    setUps.forEach(broker::with);
    broker.start();
    Connection connection =
        broker.connect("jms.clientID=app&jms.redeliveryPolicy.maximumRedeliveries=0");
    session = connection.createSession(Session.SESSION_TRANSACTED);
  }

  @AfterEach
  void stop() {
    if (broker != null) {
      broker.close();
      broker = null;
    }
  }

  private void fill(Backlog backlog) throws Exception {
    PolicyEntry policy = new PolicyEntry();
    policy.setMaxPageSize(100);
    policy.setProducerFlowControl(false);
    policy.setPrioritizedMessages(backlog == Backlog.PRIORITIZED);
    if (backlog == Backlog.BEYOND_THE_MEMORY_LIMIT) {
      policy.setMemoryLimit(500_000);
    } else if (backlog == Backlog.IN_A_VM_CURSOR) {
      policy.setPendingQueuePolicy(new VMPendingQueueMessageStoragePolicy());
    }
    PolicyMap policies = new PolicyMap();
    policies.setDefaultEntry(policy);
    setUps.add(service -> service.setDestinationPolicy(policies));
    start();
    send(ORDERS, 0, MESSAGES);
    if (backlog == Backlog.FROM_BEFORE_THE_START || backlog == Backlog.PRIORITIZED) {
      start();
    }
    Pages.pageIn(broker.service().getDestination(ORDERS), 100);
  }

  private void send(Destination destination, int from, int to) throws JMSException {
    try (MessageProducer producer = session.createProducer(destination)) {
      for (int number = from; number < to; number++) {
        int priority = number == END ? 0 : 3 + number % 3;
        producer.send(message(number), DeliveryMode.PERSISTENT, priority, 0);
        if (number % 50 == 0) {
          session.commit();
        }
      }
    }
    session.commit();
  }

  private Message message(int number) throws JMSException {
    Message message = session.createTextMessage("x".repeat(100));
    message.setIntProperty("n", number);
    return message;
  }

  private List<Integer> drain(ActiveMQQueue queue) throws JMSException {
    send(queue, END, 0);
    return receiveAll(session.createConsumer(queue));
  }

  private List<Integer> receiveAll(MessageConsumer consumer) throws JMSException {
    List<Integer> numbers = new ArrayList<>();
    try (consumer) {
      for (int number = next(consumer); number != END; number = next(consumer)) {
        numbers.add(number);
        if (numbers.size() % 50 == 0) {
          session.commit();
        }
      }
      session.commit();
    }
    return numbers;
  }

  private static int next(MessageConsumer consumer) throws JMSException {
    return nextMessage(consumer).getIntProperty("n");
  }

  private static List<Integer> numbers(IntPredicate wanted) {
    return IntStream.range(0, MESSAGES).filter(wanted).boxed().toList();
  }

  /** The words of {@code command} are separated by commas, and DIR follows the first. */
  private Levee.Result run(String command) {
    String[] words = command.split(",");
    return Levee.run(
        Stream.of(
                Stream.of(words[0].split(" ")),
                Stream.of(directory.toString()),
                Stream.of(words).skip(1),
                Stream.of("--online"))
            .flatMap(each -> each)
            .toArray());
  }

  private String edit(String command, int status) throws JMSException {
    session.createProducer(null).close(); // a round trip, because a consumer closes without one
    Levee.Result result = run(command + ",--yes");
    assertThat(result.status()).as("%s: %s", command, result).isEqualTo(status);
    return result.text();
  }

  private void assertNothingIsLeft() throws Exception {
    for (ActiveMQQueue queue : List.of(ORDERS, PARKED, DLQ)) {
      assertThat(broker.size(queue)).as("%s", queue).isZero();
    }
    await().until(() -> broker.service().getSystemUsage().getMemoryUsage().getUsage() == 0);
    stop();
    assertThat(Levee.run("check", directory).status()).isEqualTo(Exit.DONE);
    assertThat(Levee.run("stats", directory).text()).containsPattern("Messages +0\\b");
  }

  @ParameterizedTest
  @EnumSource
  void editsReachEveryMessageAndLeaveTheRestInOrder(Backlog backlog) throws Exception {
    fill(backlog);

    assertThat(edit("delete,orders,--selector,n % 5 = 0", Exit.DONE)).contains("Deleted 180 ");
    assertThat(edit("move,orders,--to,parked,--selector,n % 5 = 1", Exit.DONE))
        .contains("Moved 180 ");

    assertThat(broker.size(ORDERS)).isEqualTo(540);
    assertThat(broker.size(PARKED)).isEqualTo(180);
    assertThat(drain(PARKED)).containsExactlyInAnyOrderElementsOf(numbers(n -> n % 5 == 1));
    List<Integer> rest = drain(ORDERS);
    if (backlog == Backlog.PRIORITIZED) {
      assertThat(rest).containsExactlyInAnyOrderElementsOf(numbers(n -> n % 5 > 1));
    } else {
      assertThat(rest).isEqualTo(numbers(n -> n % 5 > 1));
    }
    assertNothingIsLeft();
  }

  @Test
  void messagesThatTheTargetRefusesStayInTheirPlaces() throws Exception {
    fill(Backlog.BEYOND_THE_MEMORY_LIMIT);
    intercept(
        PARKED,
        number -> {
          if (number % 100 == 0) {
            throw new MessageFormatRuntimeException("not that one");
          }
        });

    assertThat(edit("move,orders,--to,parked,--selector,n % 100 < 50", Exit.BAD))
        .contains("Moved 441 ", "Left 9 messages: queue://parked has refused it: not that one");

    assertThat(drain(PARKED)).isEqualTo(numbers(n -> n % 100 > 0 && n % 100 < 50));
    assertThat(drain(ORDERS)).isEqualTo(numbers(n -> n % 100 == 0 || n % 100 >= 50));
    assertNothingIsLeft();
  }

  @ParameterizedTest
  @EnumSource(names = {"BEYOND_THE_MEMORY_LIMIT", "IN_A_VM_CURSOR"})
  void aMoveFailsAndLosesNothingIfItsTargetIsRemoved(Backlog backlog) throws Exception {
    fill(backlog);
    DestinationStore target =
        (DestinationStore)
            broker.service().getDestination(new ActiveMQQueue("gone")).getMessageStore();
    intercept(
        new ActiveMQQueue("gone"),
        number -> {
          if (number == 600) {
            assertThatCode(target::remove).doesNotThrowAnyException();
          }
        });

    Levee.Result result = run("move,orders,--to,gone,--selector,n % 2 = 0,--yes");

    assertThat(result.err()).anyMatch(line -> line.contains("was removed"));
    assertThat(result.status()).isEqualTo(Exit.FAILED);
    assertThat(drain(ORDERS)).containsExactlyInAnyOrderElementsOf(numbers(n -> true));
    assertNothingIsLeft();
  }

  /** Shows {@code action} the number of each message that is sent to {@code queue}. */
  private void intercept(ActiveMQQueue queue, IntConsumer action) throws Exception {
    ((BaseDestination) broker.service().getDestination(queue))
        .setMessageInterceptorStrategy((producer, message) -> {
          try {
            action.accept((int) message.getProperty("n"));
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  @Test
  void aVirtualTargetForwardsNothing() throws Exception {
    CompositeQueue composite = compositeQueue(PARKED.getPhysicalName(), List.of(ORDERS, DLQ));
    composite.setForwardOnly(false);
    setUps.add(service -> setVirtual(service, composite));
    start();
    send(ORDERS, 0, 2);
    session.createDurableSubscriber(EVENTS, "audit").close();

    edit("move,orders,--to,parked,--selector,n = 0", Exit.DONE);
    edit("move,orders,--to,topic://events,--all", Exit.DONE);

    assertThat(List.of(broker.size(ORDERS), broker.size(PARKED), broker.size(DLQ)))
        .containsExactly(0L, 1L, 0L);
    assertThat(next(session.createConsumer(PARKED))).isZero();
    assertThat(next(session.createDurableSubscriber(EVENTS, "audit"))).isOne();
  }

  @Test
  void aDispatchedMessageIsLeftUntilItsConsumerCloses() throws Exception {
    start();
    send(ORDERS, 0, 5);
    MessageConsumer consumer =
        session.createConsumer(new ActiveMQQueue("orders?consumer.prefetchSize=0"));
    assertThat(next(consumer)).isZero();

    assertThat(edit("move,orders,--to,parked,--selector,n < 3", Exit.BAD))
        .contains("Moved 2 ", "Left 1 message: dispatched to consumer ID:", "of client app at ");
    session.commit();
    consumer.close();

    assertThat(drain(PARKED)).containsExactly(1, 2);
    assertThat(drain(ORDERS)).containsExactly(3, 4);
    assertNothingIsLeft();
  }

  @Test
  void aReturnedDeadLetterCanFailAgain() throws Exception {
    IndividualDeadLetterStrategy strategy = new IndividualDeadLetterStrategy();
    strategy.setQueuePrefix("dead.");
    setUps.add(service -> policyOf(service, ORDERS).setDeadLetterStrategy(strategy));
    start();
    send(ORDERS, 0, 1);
    List<String> retry = List.of("dlq retry,dead.orders,--all");
    List<String> detour =
        List.of("move,dead.orders,--to,parked,--all", "move,parked,--to,orders,--all");
    for (List<String> wayBack : List.of(retry, detour, retry)) {
      try (MessageConsumer consumer = session.createConsumer(ORDERS)) {
        assertThat(next(consumer)).isZero();
        session.rollback();
        await().until(() -> broker.size(ORDERS) == 0);
      }
      for (String command : wayBack) {
        assertThat(edit(command, Exit.DONE)).contains(" 1 message from");
      }
    }

    assertThat(drain(ORDERS)).containsExactly(0);
    assertNothingIsLeft();
  }

  @ParameterizedTest
  @EnumSource
  void aPurgeEndsWithTheConfirmedPlan(Backlog backlog) throws Exception {
    fill(backlog);
    session.createProducer(ORDERS).send(message(1), DeliveryMode.NON_PERSISTENT, 4, 0);
    session.commit();

    Levee.Result result =
        Levee.answering(
            () -> {
              send(ORDERS, 2_000, 2_002);
              session
                  .createProducer(ORDERS)
                  .send(message(2_002), DeliveryMode.NON_PERSISTENT, 4, 0);
              session.commit();
              return "yes";
            },
            "purge",
            directory,
            "orders",
            "--online");

    assertThat(result.err()).contains("Would delete 901 messages from queue://orders.");
    assertThat(result.out()).containsExactly("Deleted 901 messages from queue://orders.");
    assertThat(broker.size(ORDERS)).isEqualTo(3);
    try (MessageConsumer consumer = session.createConsumer(ORDERS)) {
      assertThat(List.of(next(consumer), next(consumer), next(consumer)))
          .containsExactlyInAnyOrder(2_000, 2_001, 2_002);
      session.commit();
    }
    assertNothingIsLeft();
  }

  @Test
  void aScheduledJobThatArrivesAfterThePlanStays() throws Exception {
    setUps.add(service -> service.setSchedulerSupport(true));
    start();
    Callable<String> schedule =
        () -> {
          Message later = message(0);
          later.setLongProperty("AMQ_SCHEDULED_DELAY", 3_600_000);
          session.createProducer(ORDERS).send(later);
          session.commit();
          return "yes";
        };
    schedule.call();

    assertThat(Levee.answering(schedule, "purge", directory, "scheduler://JMS", "--online").text())
        .startsWith("Deleted 1 ");
    assertThat(broker.service().getJobSchedulerStore().getJobScheduler("JMS").getAllJobs())
        .hasSize(1);
  }

  @Test
  void aPurgeWorksOnAFullStoreAndIncludesNonPersistentMessages() throws Exception {
    fill(Backlog.BEYOND_THE_MEMORY_LIMIT);
    session.createProducer(PARKED).send(message(1), DeliveryMode.NON_PERSISTENT, 4, 0);
    session.commit();
    broker.service().getSystemUsage().getStoreUsage().setLimit(1);

    Levee.Result move = run("move,orders,--to,parked,--all,--yes");
    assertThat(move.err()).anyMatch(line -> line.contains("store is full"));
    assertThat(move.status()).isEqualTo(Exit.FAILED);
    assertThat(edit("purge,orders", Exit.DONE)).contains("Deleted 900 ");
    assertThat(edit("purge,parked", Exit.DONE)).contains("Deleted 1 ");

    broker.service().getSystemUsage().getStoreUsage().setLimit(0);
    assertThat(drain(ORDERS)).isEmpty();
    assertNothingIsLeft();
  }

  @Test
  void aMoveIsNotHeldBackByTheTargetsQuota() throws Exception {
    StoreQuota quota = new StoreQuota();
    quota.setQueue("parked");
    quota.setLimit("1");
    start(adapter -> adapter.setStoreQuotas(List.of(quota)));
    send(PARKED, 0, 1);
    send(ORDERS, 1, 3);

    assertThat(edit("move,orders,--to,parked,--all", Exit.DONE)).contains("Moved 2 ");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSubscriptionLosesOnlyTheSelectedMessages(boolean restarted) throws Exception {
    start();
    session.createDurableSubscriber(EVENTS, "audit").close();
    session.createDurableSubscriber(EVENTS, "other").close();
    send(EVENTS, 0, MESSAGES);
    if (restarted) {
      start();
    }

    assertThat(edit("delete,events,--subscription,app:audit,--selector,n % 3 = 0", Exit.DONE))
        .contains("Deleted 300 ");
    assertThat(edit("delete,events,--selector,n % 3 = 1", Exit.DONE)).contains("Deleted 300 ");

    assertThat(pending()).containsExactlyInAnyOrder(300, 600);
    send(EVENTS, END, 0);
    assertThat(receiveAll(session.createDurableSubscriber(EVENTS, "audit")))
        .isEqualTo(numbers(n -> n % 3 == 2));
    assertThat(edit("purge,events", Exit.DONE)).contains("Deleted 601 ");
    assertThat(pending()).containsExactly(0, 0);
    send(EVENTS, END, 1);
    try (MessageConsumer other = session.createDurableSubscriber(EVENTS, "other")) {
      assertThat(next(other)).isEqualTo(END);
      session.commit();
    }
    edit("purge,events", Exit.DONE);
    assertNothingIsLeft();
  }

  private List<Integer> pending() throws InterruptedException {
    RegionBroker region = (RegionBroker) broker.service().getRegionBroker();
    return ((Topic) region.getDestinationMap(EVENTS).get(EVENTS))
        .getDurableTopicSubs().values().stream()
            .map(DurableTopicSubscription::getPendingQueueSize)
            .toList();
  }

  @Test
  void scheduledJobsAreDeleted() throws Exception {
    setUps.add(service -> service.setSchedulerSupport(true));
    start();
    for (int number = 0; number < 3; number++) {
      Message later = message(number);
      later.setLongProperty("AMQ_SCHEDULED_DELAY", 3_600_000);
      session.createProducer(ORDERS).send(later);
    }
    session.commit();

    assertThat(edit("delete,scheduler://JMS,--selector,n > 0", Exit.DONE)).contains("Deleted 2 ");

    assertThat(broker.service().getJobSchedulerStore().getJobScheduler("JMS").getAllJobs())
        .hasSize(1);
  }

  @Test
  void branchesEndThroughTheBrokerAndHoldTheirMessagesUntilThen() throws Exception {
    start();
    send(ORDERS, 0, 3);
    try (XAConnection connection =
        new ActiveMQXAConnectionFactory(broker.url() + "?jms.prefetchPolicy.all=0")
            .createXAConnection()) {
      connection.start();
      XASession xa = connection.createXASession();
      for (byte number = 1; number <= 2; number++) {
        Xid xid = xid(number);
        xa.getXAResource().start(xid, XAResource.TMNOFLAGS);
        MessageConsumer consumer = xa.createConsumer(ORDERS);
        xa.createProducer(PARKED).send(consumer.receive(WAIT_MILLIS));
        xa.getXAResource().end(xid, XAResource.TMSUCCESS);
        xa.getXAResource().prepare(xid);
      }
    }
    start();

    assertThat(edit("delete,orders,--selector,n >= 0", Exit.BAD))
        .contains("Deleted 1 ", "in-doubt XA branch 7:01:01");
    edit("xa rollback,--all", Exit.USAGE);
    assertThat(edit("xa commit,7:01:01", Exit.DONE)).contains("1 branch committed");
    assertThat(edit("xa rollback,7:02:01", Exit.DONE)).contains("1 branch rolled back");
    assertThat(run("xa forget,--all").text()).contains("2 branches forgotten");

    assertThat(edit("move,orders,--to,parked,--all", Exit.DONE)).contains("Moved 1 ");
    assertThat(drain(PARKED)).containsExactly(0, 1);
    assertThat(drain(ORDERS)).isEmpty();
    assertNothingIsLeft();
  }
}
