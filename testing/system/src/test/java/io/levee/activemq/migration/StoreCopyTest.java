package io.levee.activemq.migration;

import static io.levee.Branches.prepareBranch;
import static io.levee.Jms.nextText;
import static io.levee.Jms.startedAs;
import static io.levee.Tasks.until;
import static io.levee.activemq.StartedAdapter.CONTEXT;
import static io.levee.activemq.StartedAdapter.message;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.levee.Branches;
import io.levee.Jms;
import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.activemq.RecordingRecoveryListener;
import io.levee.testkit.ForkedJvm;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import javax.transaction.xa.XAResource;
import org.apache.activemq.ActiveMQSession;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.apache.activemq.ScheduledMessage;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.scheduler.Job;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTextMessage;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.store.MessageStore;
import org.apache.activemq.store.PersistenceAdapter;
import org.apache.activemq.store.kahadb.FilteredKahaDBPersistenceAdapter;
import org.apache.activemq.store.kahadb.KahaDBPersistenceAdapter;
import org.apache.activemq.store.kahadb.MultiKahaDBPersistenceAdapter;
import org.junit.jupiter.api.Test;

/** Everything in a KahaDB arrives in Levee, also when the first attempt is interrupted. */
final class StoreCopyTest extends KahaDbCopyCase {

  private static final ActiveMQTopic TOPIC = new ActiveMQTopic("prices");
  private static final ActiveMQQueue LATER = new ActiveMQQueue("later");
  private static final long AN_HOUR = 3_600_000;
  private static final int MANY = 20_000;

  private PersistenceAdapter oneKahaDbForEachDestination() {
    FilteredKahaDBPersistenceAdapter each = new FilteredKahaDBPersistenceAdapter();
    each.setPerDestination(true);
    each.setPersistenceAdapter(new KahaDBPersistenceAdapter());
    MultiKahaDBPersistenceAdapter former = new MultiKahaDBPersistenceAdapter();
    former.setDirectory(directory.resolve("kahadb").toFile());
    former.setFilteredPersistenceAdapters(new ArrayList<>(List.of(each)));
    return former;
  }

  private void subscribe(String... names) throws Exception {
    for (String name : names) {
      assertThat(subscribed(name, 0)).isEmpty();
    }
  }

  /**
   * What a durable subscription is given, which shall be so many; it acknowledges those that are
   * named, one by one.
   */
  private List<String> subscribed(String name, int count, String... acknowledged) throws Exception {
    List<String> given = new ArrayList<>();
    try (Connection connection = startedAs(name, address())) {
      Session session = connection.createSession(false, ActiveMQSession.INDIVIDUAL_ACKNOWLEDGE);
      MessageConsumer consumer = session.createDurableSubscriber(TOPIC, name);
      Message next = consumer.receive(count == 0 ? 100 : 60_000);
      while (next != null) {
        String text = ((TextMessage) next).getText();
        given.add(text);
        if (List.of(acknowledged).contains(text)) {
          next.acknowledge();
        }
        next = consumer.receive(given.size() < count ? 60_000 : 100);
      }
    }
    return given;
  }

  private static void publish(Session session, String... texts) throws JMSException {
    Jms.send(session, TOPIC, texts);
  }

  @Test
  void aDurableSubscriptionGoesOnWithWhatItWaitedFor() throws Exception {
    BrokerService former = startFormer(kahaDb());
    subscribe("takes all", "takes some", "takes none");
    inSession(session -> publish(session, "1", "2", "3"));
    subscribe("comes later");
    inSession(session -> publish(session, "4", "5"));
    assertThat(subscribed("takes all", 5, "1", "2", "3", "4", "5")).hasSize(5);
    assertThat(subscribed("takes some", 5, "2", "4")).hasSize(5);
    stop(former);

    startWithACopyOf(kahaDb());
    inSession(session -> publish(session, "6"));

    assertThat(subscribed("takes all", 1)).containsExactly("6");
    assertThat(subscribed("takes some", 4)).containsExactly("1", "3", "5", "6");
    assertThat(subscribed("takes none", 6)).containsExactly("1", "2", "3", "4", "5", "6");
    assertThat(subscribed("comes later", 3)).containsExactly("4", "5", "6");
    assertThat(log.has("Copied 5 messages, 4 durable subscriptions")).isTrue();
  }

  @Test
  void aDurableSubscriptionWithASelectorWaitsForNothingElse() throws Exception {
    BrokerService former = startFormer(kahaDb());
    subscribe("takes none");
    try (Connection connection = startedAs("chooses", address())) {
      Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
      session.createDurableSubscriber(TOPIC, "chooses", "JMSType = 'wanted'", false);
      publish(session, "1", "2", "3");
    }
    inSession(session -> {
      TextMessage wanted = session.createTextMessage("4");
      wanted.setJMSType("wanted");
      session.createProducer(TOPIC).send(wanted);
    });
    stop(former);

    startWithACopyOf(kahaDb());

    assertThat(adapter.createTopicMessageStore(TOPIC).getMessageCount("chooses", "chooses"))
        .isEqualTo(1);
    assertThat(subscribed("takes none", 4)).containsExactly("1", "2", "3", "4");
  }

  @Test
  void aQueueKeepsItsMessagesAndTheirOrder() throws Exception {
    BrokerService former = startFormer(kahaDb());
    ActiveMQQueue urgent = new ActiveMQQueue("urgent");
    send("a", "b", "c");
    inSession(session -> {
      session.createConsumer(QUEUE).receive(60_000);
      MessageProducer producer = session.createProducer(urgent);
      for (int priority : new int[] {1, 9, 4}) {
        producer.setPriority(priority);
        producer.send(session.createTextMessage("priority " + priority));
      }
    });
    stop(former);

    startWithACopyOf(kahaDb());

    assertThat(drain()).containsExactly("b", "c");
    inSession(session -> {
      MessageConsumer consumer = session.createConsumer(urgent);
      for (int priority : new int[] {9, 4, 1}) {
        TextMessage next = (TextMessage) consumer.receive(60_000);
        assertThat(next.getText()).isEqualTo("priority " + priority);
      }
    });
  }

  private static List<String> jobs(BrokerService service) throws Exception {
    List<String> texts = new ArrayList<>();
    for (Job job : service.getJobSchedulerStore().getJobScheduler("JMS").getAllJobs()) {
      texts.add(
          "%s '%s' start %d delay %d period %d repeat %d, next %s"
              .formatted(
                  job.getJobId(),
                  job.getCronEntry(),
                  job.getStart(),
                  job.getDelay(),
                  job.getPeriod(),
                  job.getRepeat(),
                  job.getNextExecutionTime()));
    }
    return texts;
  }

  private static void schedule(Session session, String text, String property, Object value)
      throws JMSException {
    TextMessage message = session.createTextMessage(text);
    message.setObjectProperty(property, value);
    session.createProducer(LATER).send(message);
  }

  private void scheduleForTheNextBroker(BrokerService former) throws Exception {
    former.getJobSchedulerStore().getJobScheduler("JMS").stopDispatching();
    inSession(session -> schedule(session, "soon", ScheduledMessage.AMQ_SCHEDULED_DELAY, 2_000L));
  }

  @Test
  void scheduledMessagesAreDueWhenTheyWere() throws Exception {
    BrokerService former = startFormer(kahaDb());
    inSession(session -> {
      schedule(session, "in an hour", ScheduledMessage.AMQ_SCHEDULED_DELAY, AN_HOUR);
      schedule(session, "in a year", ScheduledMessage.AMQ_SCHEDULED_DELAY, 8_760 * AN_HOUR);
      schedule(session, "at New Year", ScheduledMessage.AMQ_SCHEDULED_CRON, "0 0 1 1 *");
      TextMessage hourly = session.createTextMessage("hourly, the first time now");
      hourly.setLongProperty(ScheduledMessage.AMQ_SCHEDULED_DELAY, 1);
      hourly.setLongProperty(ScheduledMessage.AMQ_SCHEDULED_PERIOD, AN_HOUR);
      hourly.setIntProperty(ScheduledMessage.AMQ_SCHEDULED_REPEAT, 9);
      session.createProducer(LATER).send(hourly);
      TextMessage first = (TextMessage) session.createConsumer(LATER).receive(60_000);
      assertThat(first.getText()).startsWith("hourly");
    });
    await().until(() -> jobs(former).toString().contains("repeat 8"));
    scheduleForTheNextBroker(former);
    List<String> before = jobs(former);
    stop(former);

    startWithACopyOf(kahaDb());

    assertThat(jobs(broker)).hasSizeGreaterThanOrEqualTo(4).isSubsetOf(before);
    inSession(session -> {
      assertThat(nextText(session.createConsumer(LATER))).isEqualTo("soon");
    });
  }

  /** KahaDB keeps to the version of OpenWire with which it began, and the broker to that. */
  @Test
  void whatAnOldBrokerHasScheduledIsReadAlsoWithoutItsStore() throws Exception {
    oldOpenWire = true;
    BrokerService former = startFormer(kahaDb());
    scheduleForTheNextBroker(former);
    stop(former);
    adapter.setCopyFrom(kahaDb());
    start(); // without a scheduler, so the job stays
    stop();

    startWithACopyOf(kahaDb());
    inSession(session -> {
      assertThat(nextText(session.createConsumer(LATER))).isEqualTo("soon");
    });
  }

  @Test
  void aSubscriberWhoWantsNothingOfHisOwnIsNotGivenIt() throws Exception {
    BrokerService former = startFormer(kahaDb());
    subscribe("other");
    assertThat(withoutHisOwn("own")).isEmpty();
    stop(former);

    startWithACopyOf(kahaDb());
    assertThat(withoutHisOwn()).isEmpty();
    assertThat(subscribed("other", 1)).containsExactly("own");
  }

  /** What one who publishes these texts, and has a durable subscription without them, is given. */
  private List<String> withoutHisOwn(String... published) throws Exception {
    List<String> given = new ArrayList<>();
    try (Connection connection = startedAs("writer", address())) {
      Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
      MessageConsumer consumer = session.createDurableSubscriber(TOPIC, "writer", null, true);
      publish(session, published);
      for (Message next; (next = consumer.receive(1_000)) != null; ) {
        given.add(((TextMessage) next).getText());
      }
    }
    return given;
  }

  @Test
  void severalKahaDbsAreCopiedAsOne() throws Exception {
    BrokerService former = startFormer(oneKahaDbForEachDestination());
    subscribe("reader");
    inSession(session -> {
      send(session, "queued");
      publish(session, "published");
    });
    scheduleForTheNextBroker(former);
    stop(former);

    startWithACopyOf(oneKahaDbForEachDestination());

    assertThat(drain()).containsExactly("queued");
    inSession(session -> assertThat(session.createConsumer(LATER).receive(60_000)).isNotNull());
    assertThat(subscribed("reader", 1)).containsExactly("published");
  }

  @Test
  void copiedJobsAreReportedIfTheSchedulerIsOff() throws Exception {
    BrokerService former = startFormer(kahaDb());
    inSession(session -> schedule(session, "later", ScheduledMessage.AMQ_SCHEDULED_DELAY, AN_HOUR));
    stop(former);
    adapter.setCopyFrom(kahaDb());

    start();

    assertThat(log.has("The 1 scheduled messages from")).isTrue();
    assertThat(log.has("will not be sent while schedulerSupport is off")).isTrue();
  }

  @Test
  void aCopyThatFailedIsNoStoreAndBeginsAnew() throws Exception {
    sendBefore("small", "large " + "x".repeat(5_000));
    adapter.setCopyFrom(kahaDb());
    adapter.setMaxMessageSize("4kb");
    assertThat(refusal()).hasStackTraceContaining(" failed: MESSAGE_TOO_LARGE");

    assertThat(refusal()).hasStackTraceContaining("holds an incomplete migration");

    Files.move(directory.resolve("kahadb"), directory.resolve("away"));
    for (int start = 0; start < 2; start++) {
      adapter.setCopyFrom(kahaDb());
      assertThat(refusal()).hasStackTraceContaining("Check that its disk is mounted.");
    }
    Files.move(directory.resolve("away"), directory.resolve("kahadb"));

    startWithACopyOf(kahaDb());
    assertThat(drain()).hasSize(2);
  }

  /** Copies until it is killed, or is done. */
  static final class Copying {
    public static void main(String[] args) throws Exception {
      KahaDBPersistenceAdapter former = new KahaDBPersistenceAdapter();
      former.setDirectory(Path.of(args[0]).toFile());
      LeveePersistenceAdapter copy = new LeveePersistenceAdapter();
      copy.setDirectory(Path.of(args[1]).toFile());
      copy.setDiskReserve("0");
      copy.setWriteBufferSize("64kb"); // so that there are many segments
      copy.setCopyFrom(former);
      copy.start();
      System.in.read();
    }
  }

  /** The number of the last segment that was written; later ones have higher numbers. */
  private int lastSegment() throws IOException {
    try (Stream<Path> files = Files.exists(store()) ? Files.list(store()) : Stream.empty()) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.startsWith("segment-"))
          .mapToInt(name -> Integer.parseInt(name.replace("segment-", "")))
          .max()
          .orElse(0);
    }
  }

  @Test
  void aCopyThatIsKilledBeginsAnew() throws Exception {
    KahaDBPersistenceAdapter former = kahaDb();
    former.start();
    MessageStore queue = former.createQueueMessageStore(QUEUE);
    queue.start();
    for (int number = 1; number <= MANY; number++) {
      ActiveMQTextMessage message = message(QUEUE, number);
      message.setResponseRequired(number == MANY); // the last one is synced, and all before it
      queue.addMessage(CONTEXT, message);
    }
    former.stop();

    try (ForkedJvm copying =
        ForkedJvm.start(
            List.of(),
            Copying.class,
            former.getDirectory().toString(),
            adapterDirectory().toString())) {
      until(() -> lastSegment() > 20);
      copying.kill();
    }

    startWithACopyOf(kahaDb());
    RecordingRecoveryListener all = new RecordingRecoveryListener();
    adapter.createQueueMessageStore(QUEUE).recover(all);
    assertThat(all.numbers()).isEqualTo(LongStream.rangeClosed(1, MANY).boxed().toList());
  }

  @Test
  void transactionsInDoubtAreEndedBeforeTheCopy() throws Exception {
    BrokerService former = startFormer(kahaDb());
    try (XAConnection connection =
        new ActiveMQXAConnectionFactory(address()).createXAConnection()) {
      XASession session = connection.createXASession();
      XAResource resource = session.getXAResource();
      prepareBranch(resource, Branches.xid(1), () -> send(session, "in doubt"));
    }
    stop(former);

    adapter.setCopyFrom(kahaDb());
    assertThat(refusal()).hasStackTraceContaining("It has 1 in-doubt XA transactions");

    former = startFormer(kahaDb());
    try (XAConnection connection =
        new ActiveMQXAConnectionFactory(address()).createXAConnection()) {
      connection.createXASession().getXAResource().commit(Branches.xid(1), false);
    }
    stop(former);
    startWithACopyOf(kahaDb());
    assertThat(drain()).containsExactly("in doubt");
  }
}
