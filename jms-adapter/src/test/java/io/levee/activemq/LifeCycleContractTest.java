package io.levee.activemq;

import static io.levee.activemq.StartedAdapter.id;
import static io.levee.activemq.StartedAdapter.sendAll;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.levee.activemq.limit.TemporaryLists;
import io.levee.activemq.scheduler.StoredJobSchedulers;
import jakarta.jms.Connection;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.ScheduledMessage;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.BrokerStoppedException;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.command.SubscriptionInfo;
import org.apache.activemq.store.MessageStore;
import org.apache.activemq.store.SharedFileLocker;
import org.apache.activemq.usage.SystemUsage;
import org.apache.activemq.util.ServiceStopper;
import org.apache.activemq.util.ServiceSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a broker, and who embeds one, relies on from the adapter as a whole. */
final class LifeCycleContractTest extends AdapterCase {

  @TempDir private Path directory;

  @Test
  void deletingAllMessagesBeforeTheStartDeletesAtTheNextStartAndOnlyThen() throws Exception {
    sendAll(started.queue("orders"), 1, 3);
    started.adapter().stop();
    started.adapter().deleteAllMessages();
    started.adapter().start();
    assertThat(started.adapter().getDestinations()).isEmpty();
    sendAll(started.queue("orders"), 4, 5);
    started.restart();
    assertThat(started.queue("orders").getMessageCount()).isEqualTo(2);
  }

  @Test
  void deletingAllMessagesOfARunningStoreKeepsItUsable() throws Exception {
    MessageStore queue = sendAll(started.queue("orders"), 1, 3);
    started.adapter().deleteAllMessages();
    assertThat(queue.getMessageCount()).isZero();
    sendAll(queue, 4, 4);
    assertThat(queue.getMessageCount()).isEqualTo(1);
  }

  @Test
  @Tag("slow")
  void withoutADirectoryTheStoreLiesInTheDataDirectoryOfTheBroker() throws Exception {
    BrokerService broker = broker("plain");
    LeveePersistenceAdapter adapter = new LeveePersistenceAdapter();
    broker.setPersistenceAdapter(adapter);
    assertThat(adapter.getDirectory()).isEqualTo(directory.resolve("plain/levee").toFile());
    broker.start();
    broker.stop();
    assertThat(directory.resolve("plain/levee")).isDirectory();
  }

  @Test
  @Tag("slow")
  void theDirectoryMayBeSetAfterTheAdapterWasGivenToTheBroker() throws Exception {
    BrokerService broker = broker("late");
    LeveePersistenceAdapter adapter = new LeveePersistenceAdapter();
    broker.setPersistenceAdapter(adapter);
    File late = directory.resolve("elsewhere").toFile();
    adapter.setDirectory(late);
    broker.start();
    broker.stop();
    assertThat(late).isDirectory();
  }

  /** As when a broker is stopped while it starts: nobody stops the adapter once more. */
  @Test
  @Timeout(60)
  void aStartThatWasOvertakenByAStopHoldsNoLock() throws Exception {
    LeveePersistenceAdapter overtaken = new LeveePersistenceAdapter();
    overtaken.setBrokerService(
        new BrokerService() {
          @Override
          public File getBrokerDataDirectory() {
            try {
              overtaken.stop();
            } catch (Exception e) {
              throw new IllegalStateException(e);
            }
            return directory.toFile();
          }
        });
    assertThatThrownBy(overtaken::start)
        .isInstanceOf(BrokerStoppedException.class)
        .hasMessageContaining("The broker was stopped while");

    try (StartedAdapter next = new StartedAdapter(directory.resolve("levee"))) {
      assertThat(next.adapter().getDestinations()).isEmpty();
    }
  }

  @Test
  void anAdapterCanBeStartedAgain() throws Exception {
    sendAll(started.queue("orders"), 1, 2);
    started.restart();
    assertThat(started.adapter().getDestinations()).containsExactly(new ActiveMQQueue("orders"));
    assertThat(started.queue("orders").getMessageCount()).isEqualTo(2);
  }

  @Test
  void theSameStoreIsGivenForTheSameDestination() throws Exception {
    assertThat(started.queue("same")).isSameAs(started.queue("same"));
    assertThat(started.topic("same")).isSameAs(started.topic("same"));
    assertThat(started.adapter().getDestinations())
        .containsExactlyInAnyOrder(new ActiveMQQueue("same"), new ActiveMQTopic("same"));
  }

  @Test
  void aTopicWithASubscriptionAndNoMessageIsListedAfterARestart() throws Exception {
    started.topic("prices").addSubscription(new SubscriptionInfo("client", "a"), false);
    started.restart();
    assertThat(started.adapter().getDestinations()).containsExactly(new ActiveMQTopic("prices"));
  }

  @Test
  void aRemovedDestinationIsGoneForGood() throws Exception {
    ActiveMQQueue name = new ActiveMQQueue("orders");
    MessageStore queue = sendAll(started.queue("orders"), 1, 3);
    queue.removeAllMessages(StartedAdapter.CONTEXT);
    queue.dispose(StartedAdapter.CONTEXT);
    queue.stop();
    started.adapter().removeQueueMessageStore(name);
    assertThat(queue.getMessageCount()).isZero();
    assertThat(queue.getMessage(id(1))).isNull();
    assertThat(started.adapter().getDestinations()).isEmpty();
    started.restart();
    assertThat(started.adapter().getDestinations()).isEmpty();
    assertThat(started.queue("orders").getMessageCount()).isZero();
  }

  @Test
  void aStoreThatWasNeverStartedLeavesNothingWhenItIsRemoved() throws Exception {
    started.adapter().createTopicMessageStore(new ActiveMQTopic("prices"));
    started.adapter().removeTopicMessageStore(new ActiveMQTopic("prices"));
    assertThat(started.adapter().getDestinations()).isEmpty();
  }

  @Test
  void aSecondAdapterWaitsUntilTheFirstIsStopped() throws Exception {
    StartedAdapter master = new StartedAdapter(directory);
    sendAll(master.queue("orders"), 1, 1);
    LeveePersistenceAdapter slave = new LeveePersistenceAdapter();
    SharedFileLocker locker = new SharedFileLocker();
    locker.setLockAcquireSleepInterval(50);
    slave.setLocker(locker); // it is asked for its place when that is known
    slave.setDirectory(directory.toFile());
    CompletableFuture<Void> takenOver = CompletableFuture.runAsync(() -> startUnchecked(slave));
    await().until(locker::isStarted);
    await().during(Duration.ofMillis(300)).until(() -> !takenOver.isDone());
    master.close();
    await().until(takenOver::isDone);
    assertThat(locker.getDirectory()).isEqualTo(directory.toFile());
    assertThat(slave.getDestinations()).containsExactly(new ActiveMQQueue("orders"));
    slave.stop();
  }

  private static void startUnchecked(LeveePersistenceAdapter adapter) {
    try {
      adapter.start();
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void aStoppedAdapterRefusesWorkAndHasNoSize() throws Exception {

    MessageStore queue = sendAll(started.queue("orders"), 1, 1);
    started.adapter().checkpoint(true);
    assertThat(started.adapter().size()).isPositive();
    started.close();
    assertThat(started.adapter().size()).isZero();
    assertThatThrownBy(() -> started.adapter().checkpoint(true))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("not started");
    assertThatThrownBy(() -> sendAll(queue, 2, 2)).isInstanceOf(IOException.class);
    queue.stop();
  }

  @Test
  void theLastSequenceOfAProducerOutlivesItsMessagesAndARestart() throws Exception {
    MessageStore queue = sendAll(started.queue("orders"), 1, 3);
    for (int number = 1; number <= 3; number++) {
      queue.removeMessage(
          StartedAdapter.CONTEXT,
          StartedAdapter.ack(new ActiveMQQueue("orders"), id(number), null));
    }
    started.restart();
    assertThat(started.adapter().getLastProducerSequenceId(id(1).getProducerId())).isEqualTo(3);
    assertThat(
            started
                .adapter()
                .getLastProducerSequenceId(new MessageId("ID:other:1:1:1").getProducerId()))
        .isEqualTo(-1);
  }

  @Test
  @Tag("slow")
  void theBrokerIsGivenItsSchedulerAndItsTemporaryStoreWheneverItAsks() throws Exception {
    BrokerService broker = broker("all");
    broker.setSchedulerSupport(true);
    broker.setPersistenceAdapter(new LeveePersistenceAdapter());
    SystemUsage askedBeforeTheStart = broker.getSystemUsage();
    broker.start();

    assertThat(broker.getJobSchedulerStore()).isInstanceOf(StoredJobSchedulers.class);
    assertThat(broker.getTempDataStore()).isInstanceOf(TemporaryLists.class);
    assertThat(askedBeforeTheStart.getTempUsage().getStore()).isSameAs(broker.getTempDataStore());
    assertThat(askedBeforeTheStart.getTempUsage().getUsage()).isZero();
    assertThat(askedBeforeTheStart.getJobSchedulerUsage().getStore())
        .isSameAs(broker.getJobSchedulerStore());
    broker.stop();
  }

  @Test
  @Tag("slow")
  void whatOverflowsMemoryIsCountedApartAlsoWhereProducersAndConsumersAre() throws Exception {
    BrokerService broker = broker("split");
    broker.setSplitSystemUsageForProducersConsumers(true);
    broker.setPersistenceAdapter(new LeveePersistenceAdapter());
    broker.start();

    assertThat(List.of(broker.getProducerSystemUsage(), broker.getConsumerSystemUsage()))
        .extracting(usage -> usage.getTempUsage().getStore())
        .containsOnly(broker.getTempDataStore());
    broker.stop();
  }

  @Test
  @Tag("slow")
  void aScheduledMessageIsKnownWhenItsClientSendsItAgain() throws Exception {
    BrokerService broker = broker("repeated");
    broker.setSchedulerSupport(true);
    LeveePersistenceAdapter adapter = new LeveePersistenceAdapter();
    broker.setPersistenceAdapter(adapter);
    broker.start();
    try (Connection connection =
        new ActiveMQConnectionFactory("vm://repeated?create=false").createConnection()) {
      Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
      TextMessage message = session.createTextMessage("in an hour");
      message.setLongProperty(ScheduledMessage.AMQ_SCHEDULED_DELAY, 3_600_000);
      session.createProducer(session.createQueue("later")).send(message);

      MessageId id = new MessageId(message.getJMSMessageID());
      assertThat(adapter.getLastProducerSequenceId(id.getProducerId()))
          .isEqualTo(id.getProducerSequenceId());
    }
    broker.stop();
  }

  @Test
  @Tag("slow")
  void scheduledJobsAreFiredFromWhenTheBrokerHasStarted() throws Exception {
    List<Boolean> firing = new ArrayList<>();
    BrokerService broker = broker("scheduling");
    broker.setSchedulerSupport(true);
    broker.setPersistenceAdapter(new LeveePersistenceAdapter());
    broker.addService(
        new ServiceSupport() {
          @Override
          protected void doStart() { // after the scheduler, and before clients can connect
            firing.add(isFiring());
          }

          @Override
          protected void doStop(ServiceStopper stopper) {}
        });
    broker.start();
    firing.add(isFiring());
    broker.stop();

    assertThat(firing).containsExactly(false, true);
    assertThat(isFiring()).isFalse();
  }

  private static boolean isFiring() {
    return Thread.getAllStackTraces().keySet().stream()
        .anyMatch(thread -> thread.getName().equals("JobScheduler:JMS"));
  }

  @Test
  @Tag("slow")
  void theAdapterIsSeenOverJmxWhileItRuns() throws Exception {
    BrokerService broker = broker("seen");
    broker.setUseJmx(true);
    broker.setPersistenceAdapter(new LeveePersistenceAdapter());
    broker.start();
    MBeanServer server = ManagementFactory.getPlatformMBeanServer();
    ObjectName pattern =
        new ObjectName(
            "org.apache.activemq:brokerName=seen,service=PersistenceAdapter,type=Broker,*");
    assertThat(server.queryNames(pattern, null)).hasSize(1);
    ObjectName view = server.queryNames(pattern, null).iterator().next();
    assertThat((Long) server.getAttribute(view, "Size")).isNotNegative();
    assertThat((String) server.getAttribute(view, "Transactions")).contains("open");
    broker.stop();
    assertThat(server.queryNames(pattern, null)).isEmpty();
  }

  private BrokerService broker(String name) {
    BrokerService broker = new BrokerService();
    broker.setBrokerName(name);
    broker.setUseJmx(false);
    broker.setDataDirectoryFile(directory.toFile());
    return broker;
  }
}
