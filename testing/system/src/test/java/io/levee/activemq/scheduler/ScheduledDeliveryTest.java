package io.levee.activemq.scheduler;

import static io.levee.BrokerSetups.setVirtual;
import static io.levee.Jms.nextText;
import static io.levee.Jms.startedAs;
import static io.levee.Tasks.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.Jms;
import io.levee.activemq.PowerCutCase;
import io.levee.activemq.limit.Quotas;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageFormatRuntimeException;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.TemporaryQueue;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ScheduledMessage;
import org.apache.activemq.broker.region.virtual.VirtualTopic;
import org.apache.activemq.broker.scheduler.JobScheduler;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.store.TopicMessageStore;
import org.apache.activemq.usage.MemoryUsage;
import org.apache.activemq.util.ByteSequence;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Scheduled messages of a running broker whose destinations are full or refuse them. */
final class ScheduledDeliveryTest extends PowerCutCase {

  private static final long A_DAY = 86_400_000;
  private static final ActiveMQQueue OTHER = new ActiveMQQueue("other");
  private static final ActiveMQTopic VIRTUAL = new ActiveMQTopic("VirtualTopic.t");
  private static final ActiveMQQueue A = new ActiveMQQueue("Consumer.a.VirtualTopic.t");
  private static final ActiveMQQueue B = new ActiveMQQueue("Consumer.b.VirtualTopic.t");

  private final VirtualTopic virtual = new VirtualTopic();

  @BeforeEach
  void configure() {
    broker.setSchedulerSupport(true);
    virtual.setName("VirtualTopic.>");
    setVirtual(broker, virtual);
  }

  private void startWithQueues() throws Exception {
    startOnSimulatedDisk();
    broker.getDestination(A);
    broker.getDestination(B);
  }

  private static void schedule(MessageProducer producer, Message message, long delay)
      throws JMSException {
    message.setLongProperty(ScheduledMessage.AMQ_SCHEDULED_DELAY, delay);
    producer.send(message);
  }

  private List<String> schedule(ActiveMQDestination to, int mode, int count) throws JMSException {
    ActiveMQConnection connection = connect();
    connection.setAlwaysSyncSend(true);
    Session session = connection.createSession(Session.AUTO_ACKNOWLEDGE);
    MessageProducer producer = session.createProducer(to);
    producer.setDeliveryMode(mode);
    List<String> texts = IntStream.range(0, count).mapToObj(i -> "m" + i).toList();
    for (String text : texts) {
      schedule(producer, session.createTextMessage(text), 1);
    }
    return texts;
  }

  private List<String> receive(ActiveMQQueue queue, int count) throws JMSException {
    return Jms.receive(session().createConsumer(queue), count);
  }

  private int jobs() throws Exception {
    return broker.getJobSchedulerStore().getJobScheduler("JMS").getAllJobs().size();
  }

  /** Returns when a job that is due after all earlier ones has been delivered. */
  private void awaitLaterJob() throws Exception {
    int left = jobs();
    assertThat(schedule(OTHER, DeliveryMode.NON_PERSISTENT, 1)).isEqualTo(receive(OTHER, 1));
    until(() -> jobs() <= left);
  }

  @ParameterizedTest
  @CsvSource({
    "queue, block, 2",
    "queue, fail, 2",
    "queue, timeout, 2",
    "virtual, block, 2",
    "virtual, fail, 1"
  })
  void aFullDestinationDelaysOnlyItsOwnJobs(String kind, String whenFull, int mode)
      throws Exception {
    policy(B).setMemoryLimit(1 << 20);
    startWithQueues();
    broker.getSystemUsage().setSendFailIfNoSpace(whenFull.equals("fail"));
    broker.getSystemUsage().setSendFailIfNoSpaceAfterTimeout(whenFull.equals("timeout") ? 50 : 0);
    MemoryUsage memory = broker.getDestination(B).getMemoryUsage();
    memory.increaseUsage(1 << 20);
    List<String> texts = schedule(kind.equals("queue") ? B : VIRTUAL, mode, 110);

    awaitLaterJob();
    assertThat(jobs()).isEqualTo(texts.size());
    assertThat(enqueued(A) + enqueued(B)).isZero();

    memory.decreaseUsage(1 << 20);
    assertThat(receive(B, texts.size())).isEqualTo(texts);
    until(() -> jobs() == 0);
    awaitEnqueued(kind.equals("queue") ? 0 : texts.size(), texts.size());
  }

  @ParameterizedTest
  @ValueSource(ints = {DeliveryMode.PERSISTENT, DeliveryMode.NON_PERSISTENT})
  void aJobWhoseSendFailsStaysAndIsDeliveredOnce(int mode) throws Exception {
    AtomicBoolean refusing = new AtomicBoolean(true);
    policy(VIRTUAL)
        .setMessageInterceptorStrategy((producer, message) -> {
          if (refusing.get()) {
            throw new MessageFormatRuntimeException("not now");
          }
        });
    startWithQueues();
    schedule(VIRTUAL, mode, 1);

    until(() -> log.has("will retry: jakarta.jms.MessageFormatException: not now"));
    assertThat(jobs()).isOne();
    assertThat(enqueued(A)).isZero();

    refusing.set(false);
    until(() -> jobs() == 0);
    awaitEnqueued(1, 1);
  }

  @ParameterizedTest
  @CsvSource({"true, false", "false, true", "true, true"})
  void aJobReachesEveryQueueOfAVirtualTopic(boolean transacted, boolean concurrent)
      throws Exception {
    virtual.setTransactedSend(transacted);
    virtual.setConcurrentSend(concurrent);
    startWithQueues();

    List<String> texts = schedule(VIRTUAL, DeliveryMode.PERSISTENT, 3);

    assertThat(receive(A, 3)).isEqualTo(texts);
    assertThat(receive(B, 3)).isEqualTo(texts);
    until(() -> jobs() == 0);
  }

  /** Each run fires twice, as after a kill. The runs of a repeating job get new message ids. */
  @ParameterizedTest
  @CsvSource({"VirtualTopic.t, 1", "VirtualTopic.t, 2", "plain, 1", "plain, 2"})
  void aJobThatFiresAgainReachesEachDurableSubscriberOnce(String name, int runs) throws Exception {
    startWithQueues();
    ActiveMQTopic topic = new ActiveMQTopic(name);
    try (Connection connection = startedAs("subscriber", address())) {
      Session subscriber = connection.createSession(Session.AUTO_ACKNOWLEDGE);
      MessageConsumer online = subscriber.createDurableSubscriber(topic, "online");
      subscriber.createDurableSubscriber(topic, "offline").close();
      AtomicInteger firings = new AtomicInteger();
      JobScheduler scheduler = broker.getJobSchedulerStore().getJobScheduler("JMS");
      scheduler.addListener((id, payload) -> {
        if (firings.incrementAndGet() % 2 == 1) {
          throw new IllegalStateException("after the message's commit");
        }
      });
      Session session = session();
      MessageProducer producer = session.createProducer(topic);
      Message tick = session.createTextMessage("tick");
      tick.setLongProperty(ScheduledMessage.AMQ_SCHEDULED_PERIOD, 10);
      tick.setIntProperty(ScheduledMessage.AMQ_SCHEDULED_REPEAT, runs - 1);

      schedule(producer, tick, 1);
      until(() -> firings.get() == 2 * runs && jobs() == 0);
      producer.send(session.createTextMessage("last"));

      // The store, too, must still have them all for a subscriber that was offline.
      TopicMessageStore store = (TopicMessageStore) broker.getDestination(topic).getMessageStore();
      assertThat(store.getMessageCount("subscriber", "offline")).isEqualTo(runs + 1);
      for (MessageConsumer consumer :
          List.of(online, subscriber.createDurableSubscriber(topic, "offline"))) {
        for (int i = 0; i <= runs; i++) {
          assertThat(nextText(consumer)).isEqualTo(i < runs ? "tick" : "last");
        }
      }
      assertThat(
              broker
                  .getDestination(topic)
                  .getDestinationStatistics()
                  .getDuplicateFromStore()
                  .getCount())
          .isZero();
    }
  }

  @Test
  void theJobsOfACompositeNameAreStoredInOneCommit() throws Exception {
    startWithQueues();
    Session session = session();
    schedule(session.createProducer(OTHER), session.createTextMessage("first"), A_DAY);
    MessageProducer producer = session.createProducer(new ActiveMQQueue("x,y,z"));
    long before = syncs();

    schedule(producer, session.createTextMessage("m"), A_DAY);

    assertThat(syncs() - before).isOne();
    assertThat(jobs()).isEqualTo(4);
  }

  /** Schedules messages of this size, and lets them all fall due together. */
  private List<String> scheduleBacklog(ActiveMQDestination to, int count, int bytes)
      throws Exception {
    JobScheduler scheduler = broker.getJobSchedulerStore().getJobScheduler("JMS");
    scheduler.stopDispatching();
    Session session = session();
    MessageProducer producer = session.createProducer(to);
    List<String> texts = IntStream.range(0, count).mapToObj(i -> i + " ".repeat(bytes)).toList();
    for (String text : texts) {
      schedule(producer, session.createTextMessage(text), 1);
    }
    until(() -> scheduler.getAllJobs(0, System.currentTimeMillis()).size() == count);
    recordWrites();
    scheduler.startDispatching();
    return texts;
  }

  @Test
  void dueJobsShareCommits() throws Exception {
    startWithQueues();

    List<String> texts = scheduleBacklog(VIRTUAL, 250, 0);

    until(() -> jobs() == 0);
    assertThat(writes()).isLessThan(10);
    assertThat(receive(A, texts.size())).isEqualTo(texts);
    assertThat(receive(B, texts.size())).isEqualTo(texts);
    awaitEnqueued(texts.size(), texts.size());
  }

  /** One by one, these messages never fill the queue, because its cache stops at 70 %. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aBatchThatFillsAQueuesMemoryDropsNoCopy(boolean failsAtOnce) throws Exception {
    policy(B).setMemoryLimit(100 << 10);
    virtual.setDropOnResourceLimit(true);
    startWithQueues();
    broker.getSystemUsage().setSendFailIfNoSpace(failsAtOnce);
    broker.getSystemUsage().setSendFailIfNoSpaceAfterTimeout(failsAtOnce ? 0 : 1);

    List<String> texts = scheduleBacklog(VIRTUAL, 120, 4_000);

    until(() -> jobs() == 0);
    awaitEnqueued(120, 120);
    assertThat(receive(B, texts.size())).isEqualTo(texts);
  }

  @Test
  void aBatchStopsAtAStoreQuota() throws Exception {
    adapter.setStoreQuotas(List.of(Quotas.shared("Consumer.>", "50kb")));
    startWithQueues();

    List<String> texts = scheduleBacklog(VIRTUAL, 12, 10_000);

    assertThat(schedule(OTHER, DeliveryMode.PERSISTENT, 1)).isEqualTo(receive(OTHER, 1));
    awaitEnqueued(3, 3);
    session().createConsumer(A).setMessageListener(_ -> {});
    assertThat(receive(B, texts.size())).isEqualTo(texts);
    awaitEnqueued(texts.size(), texts.size());
  }

  @Test
  void aRepeatWithoutAPeriodPausesForATenthOfASecond() throws Exception {
    startWithQueues();
    Session session = session();
    Message message = session.createTextMessage("again");
    message.setIntProperty(ScheduledMessage.AMQ_SCHEDULED_REPEAT, 10);
    long begin = System.currentTimeMillis();

    schedule(session.createProducer(OTHER), message, 500);

    assertThat(receive(OTHER, 11)).containsOnly("again");
    assertThat(System.currentTimeMillis() - begin).isGreaterThanOrEqualTo(500 + 10 * 100);
  }

  @Test
  void aJobForADeletedTemporaryQueueIsDropped() throws Exception {
    startWithQueues();
    Session session = session();
    JobScheduler scheduler = broker.getJobSchedulerStore().getJobScheduler("JMS");
    scheduler.stopDispatching();
    TemporaryQueue temporary = session.createTemporaryQueue();
    schedule(session.createProducer(temporary), session.createTextMessage("reply"), 1);

    temporary.delete();
    scheduler.startDispatching();

    until(() -> jobs() == 0);
    assertThat(log.has("no longer exists")).isTrue();
  }

  @Test
  void aJobThatTheBrokerCannotReadStays() throws Exception {
    startWithQueues();

    broker
        .getJobSchedulerStore()
        .getJobScheduler("JMS")
        .schedule("unreadable", new ByteSequence(new byte[] {1}), 1);

    until(() -> log.has("scheduled job unreadable, will retry"));
    assertThat(jobs()).isOne();
  }

  @Test
  void jobsCountAgainstTheSchedulerLimitOnly() throws Exception {
    start();
    broker.getSystemUsage().setSendFailIfNoSpace(true);
    broker.getSystemUsage().getStoreUsage().setLimit(adapter.size() + (4 << 20));
    Session session = session();
    MessageProducer producer = session.createProducer(OTHER);
    for (int i = 0; i < 20; i++) {
      schedule(producer, session.createTextMessage("x".repeat(500_000)), A_DAY);
    }

    send("ordinary");

    assertThat(enqueued(QUEUE)).isOne();
    assertThat(broker.getSystemUsage().getJobSchedulerUsage().getUsage()).isGreaterThan(10_000_000);
  }

  /** Tomorrow's jobs keep the log segment, and with it the bytes of those that are gone. */
  @Test
  void deliveredJobsBlockNeitherDueJobsNorProducers() throws Exception {
    start();
    broker.getSystemUsage().setSendFailIfNoSpace(true);
    broker.getSystemUsage().getStoreUsage().setLimit(adapter.size() + (1 << 20));
    Session session = session();
    MessageProducer producer = session.createProducer(OTHER);
    for (int i = 0; i < 40; i++) {
      schedule(producer, session.createTextMessage("x".repeat(200_000)), i < 30 ? A_DAY : 1);
    }

    MessageConsumer consumer = session.createConsumer(OTHER);
    for (int i = 0; i < 10; i++) {
      assertThat(consumer.receive(60_000)).as("due job %d", i).isNotNull();
    }
    until(() -> jobs() == 30);
    send("ordinary");

    assertThat(enqueued(QUEUE)).isOne();
  }

  @Test
  void dueJobsWaitInOrderWhileTheStoreIsAtItsLimit() throws Exception {
    start();
    send("x".repeat(500_000));
    broker.getSystemUsage().getStoreUsage().setLimit(100_000);
    List<String> texts = schedule(B, DeliveryMode.PERSISTENT, 5);

    awaitLaterJob();
    assertThat(enqueued(B)).isZero();

    broker.getSystemUsage().getStoreUsage().setLimit(1 << 30);
    assertThat(receive(B, 5)).isEqualTo(texts);
  }

  /** A queue counts a message after the commit, which can be after its dispatch. */
  private void awaitEnqueued(long inA, long inB) throws Exception {
    until(() -> enqueued(A) >= inA && enqueued(B) >= inB);
    assertThat(List.of(enqueued(A), enqueued(B))).containsExactly(inA, inB);
  }
}
