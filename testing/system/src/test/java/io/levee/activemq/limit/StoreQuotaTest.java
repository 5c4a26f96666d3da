package io.levee.activemq.limit;

import static io.levee.BrokerSetups.logPolicy;
import static io.levee.BrokerSetups.logTopics;
import static io.levee.Jms.delayed;
import static io.levee.Tasks.inBackground;
import static io.levee.Tasks.task;
import static io.levee.Tasks.until;
import static io.levee.activemq.limit.Quotas.oneMessageEach;
import static io.levee.activemq.limit.Quotas.shared;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.levee.Checkout;
import io.levee.activemq.FaultCase;
import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.activemq.StoreQuota;
import io.levee.activemq.TransactedClient;
import io.levee.store.FlowControlReason;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.MessageProducer;
import jakarta.jms.ResourceAllocationException;
import jakarta.jms.Session;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import javax.management.openmbean.CompositeData;
import javax.management.openmbean.TabularData;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.policy.PolicyEntry;
import org.apache.activemq.broker.region.policy.PolicyMap;
import org.apache.activemq.broker.region.policy.VMPendingQueueMessageStoragePolicy;
import org.apache.activemq.broker.scheduler.memory.InMemoryJobSchedulerStore;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.support.GenericXmlApplicationContext;
import org.springframework.core.io.ByteArrayResource;

/** A destination at its quota is held back as at the store's limit, and no other is. */
@Timeout(120)
final class StoreQuotaTest extends FaultCase {

  private static final ActiveMQQueue EU = new ActiveMQQueue("orders.eu");
  private static final ActiveMQQueue US = new ActiveMQQueue("orders.us");
  private static final ActiveMQQueue FREE = new ActiveMQQueue("free");
  private static final ActiveMQQueue DLQ = new ActiveMQQueue("ActiveMQ.DLQ");

  private final PolicyEntry policy = new PolicyEntry();
  private final List<JMSException> errors = new CopyOnWriteArrayList<>();

  private void startWith(StoreQuota... quotas) throws Exception {
    adapter.setStoreQuotas(List.of(quotas));
    PolicyMap policies = new PolicyMap();
    policies.setDefaultEntry(policy);
    broker.setDestinationPolicy(policies);
    start();
  }

  private Session session(String options, int mode) throws JMSException {
    Connection connection =
        new ActiveMQConnectionFactory(address() + "?jms.watchTopicAdvisories=false" + options)
            .createConnection();
    connections.add(connection);
    connection.setExceptionListener(errors::add);
    connection.start();
    return connection.createSession(mode);
  }

  private void sendTo(ActiveMQDestination to, String text) throws Exception {
    inSession(session -> session.createProducer(to).send(session.createTextMessage(text)));
  }

  private void assertRefused(ActiveMQDestination to) {
    assertThatThrownBy(() -> sendTo(to, "refused"))
        .isInstanceOf(ResourceAllocationException.class)
        .hasMessageContainingAll("Persistent store is Full", to.getQualifiedName());
  }

  private Future<Void> blockedSend(ActiveMQDestination to, String text) throws Exception {
    FutureTask<Void> send = task(() -> sendTo(to, text));
    Destination destination = broker.getDestination(to);
    long before = blockedSends(destination);
    new Thread(send).start();
    until(() -> blockedSends(destination) > before);
    return send;
  }

  private static long blockedSends(Destination destination) {
    return destination.getDestinationStatistics().getBlockedSends().getCount();
  }

  private long storedBytes(ActiveMQDestination name) throws Exception {
    return broker.getDestination(name).getMessageStore().getMessageSize();
  }

  private void awaitNoUse() {
    until(() -> adapter.quotaUsage().values().stream().allMatch(bytes -> bytes == 0));
  }

  @Test
  void exampleOfTheManualShowsItsUseInJmx() throws Exception {
    String page = Checkout.page("operate/configure.md");
    int from = page.indexOf("<property name=\"storeQuotas\">");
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
    assertThat(adapter.quotaUsage()).isEmpty();
    broker.setBrokerName("quotas");
    broker.setUseJmx(true);
    broker.getManagementContext().setCreateConnector(false);
    start();
    ActiveMQQueue daily = new ActiveMQQueue("reports.daily");
    ActiveMQQueue weekly = new ActiveMQQueue("reports.weekly");
    for (ActiveMQQueue queue : List.of(daily, weekly, FREE, FREE, DLQ)) {
      sendTo(queue, "text");
    }

    String reports = "queue://reports.>";
    String others = "queue://>,topic://>";
    long reportsBytes = storedBytes(daily) + storedBytes(weekly);
    assertThat(adapter.quotaLimits()).isEqualTo(Map.of(reports, 10L << 30, others, 1L << 30));
    assertThat(adapter.quotaUsage())
        .isEqualTo(Map.of(reports, reportsBytes, others, storedBytes(FREE)));
    MBeanServer server = ManagementFactory.getPlatformMBeanServer();
    ObjectName pattern = new ObjectName("*:brokerName=quotas,service=PersistenceAdapter,*");
    ObjectName view = server.queryNames(pattern, null).iterator().next();
    String[] columns = {"quota", "destinations", "usedBytes", "limitBytes"};
    assertThat(((TabularData) server.getAttribute(view, "StoreQuotas")).values())
        .map(row -> List.of(((CompositeData) row).getAll(columns)))
        .containsExactlyInAnyOrder(
            List.of(reports, reports, reportsBytes, 10L << 30),
            List.of(others, "queue://free", storedBytes(FREE), 1L << 30),
            List.of(others, "queue://ActiveMQ.DLQ", storedBytes(DLQ), 1L << 30));
  }

  @Test
  void blockedProducerResumesAfterConsumingPurgingAndDeleting() throws Exception {
    startWith(shared("orders.>", "1"));
    sendTo(EU, "first");

    Future<Void> send = blockedSend(US, "second");
    sendTo(FREE, "flows");
    until(() ->
        adapter.flowControlReasons().equals(Optional.of(Set.of(FlowControlReason.STORE_QUOTA))));
    assertThat(log.lines())
        .filteredOn(line -> line.contains("queue://orders.> has reached its store quota"))
        .hasSize(1);
    assertThat(stored(US)).isZero();
    assertThat(drain(broker, EU)).containsExactly("first");
    send.get();

    send = blockedSend(EU, "third");
    ((Queue) broker.getDestination(US)).purge();
    send.get();

    send = blockedSend(US, "left out");
    broker.removeDestination(US);
    send.get();

    send = blockedSend(US, "fourth");
    broker.removeDestination(EU);
    send.get();
    assertThat(drain(broker, US)).containsExactly("fourth");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void quotaAndStoreLimitHoldRightAfterARestart(boolean vmCursor) throws Exception {
    if (vmCursor) {
      policy.setPendingQueuePolicy(new VMPendingQueueMessageStoragePolicy());
    }
    startWith(shared("orders.>", "10kb"));
    sendTo(EU, "e".repeat(6_000));
    sendTo(US, "u".repeat(6_000));
    stop();
    startWith(shared("orders.>", "10kb"));
    broker.getSystemUsage().setSendFailIfNoSpace(true);

    assertRefused(new ActiveMQQueue("orders.new"));
    assertThatThrownBy(() -> sendTo(EU, "refused")).hasMessageContaining(" 10240");
    sendTo(FREE, "flows");
    Session session = session("&jms.alwaysSyncSend=true", Session.AUTO_ACKNOWLEDGE);
    session.createProducer(EU).send(session.createTextMessage(), DeliveryMode.NON_PERSISTENT, 4, 0);
    broker.getSystemUsage().setSendFailIfNoSpace(false);
    broker.getSystemUsage().setSendFailIfNoSpaceAfterTimeout(1);
    assertRefused(US);

    assertThat(drain(broker, EU)).hasSize(2);
    assertThat(drain(broker, US)).hasSize(1);
    awaitNoUse();
    sendTo(US, "resumed");
    broker.getSystemUsage().getStoreUsage().setLimit(1);
    assertRefused(US);
  }

  @Test
  void durableSubscriptionFillsTheQuotaOfItsTopicWithOrWithoutALog() throws Exception {
    logTopics(broker, logPolicy("news.logged"));
    StoreQuota quota = oneMessageEach(null);
    quota.setTopic("news.>");
    startWith(quota);
    Session session = session("&jms.clientID=reader", Session.AUTO_ACKNOWLEDGE);

    for (String name : List.of("news.plain", "news.logged")) {
      ActiveMQTopic topic = new ActiveMQTopic(name);
      session.createDurableSubscriber(topic, name).close();
      sendTo(topic, "first");
      Future<Void> send = blockedSend(topic, "second");
      try (var subscriber = session.createDurableSubscriber(topic, name)) {
        assertThat(subscriber.receive().getBody(String.class)).isEqualTo("first");
      }
      send.get();
      send = blockedSend(topic, "third");
      session.unsubscribe(name);
      send.get();
    }
  }

  @Test
  void sendThatATopicsQuotaBlocksDoesNotHoldUpOtherSends() throws Exception {
    StoreQuota quota = oneMessageEach(null);
    quota.setTopic("news");
    startWith(quota);
    ActiveMQTopic topic = new ActiveMQTopic("news");
    Session session =
        session("&jms.clientID=reader&jms.alwaysSyncSend=true", Session.AUTO_ACKNOWLEDGE);
    session.createDurableSubscriber(topic, "s").close();
    sendTo(topic, "first");
    Future<Void> send = blockedSend(topic, "second");

    // This needs the topic's lock, as the scheduler and dead letters do.
    session
        .createProducer(topic)
        .send(session.createTextMessage(), DeliveryMode.NON_PERSISTENT, 4, 0);
    broker.getSystemUsage().setSendFailIfNoSpaceAfterTimeout(1);
    assertRefused(topic);
    broker.getSystemUsage().setSendFailIfNoSpace(true);
    assertRefused(topic);

    assertThat(send).isNotDone();
    session.unsubscribe("s");
    send.get();
  }

  /** The broker skips this removal for a topic that a {@code DestinationFilter} wraps. */
  @Test
  void movingASubscriptionToAnotherTopicFreesTheQuota() throws Exception {
    StoreQuota quota = oneMessageEach(null);
    quota.setTopic("news");
    startWith(quota);
    ActiveMQTopic topic = new ActiveMQTopic("news");
    Session session = session("&jms.clientID=reader", Session.AUTO_ACKNOWLEDGE);
    session.createDurableSubscriber(topic, "s").close();
    sendTo(topic, "first");

    session.createDurableSubscriber(new ActiveMQTopic("other"), "s").close();

    await().untilAsserted(() -> assertThat(storedBytes(topic)).isZero());
  }

  /** A copy has the same context as a move, but adds to the store. */
  @Test
  void quotaRefusesAnOperatorsCopy() throws Exception {
    startWith(oneMessageEach("orders.>"));
    broker.getSystemUsage().setSendFailIfNoSpace(true);
    sendTo(EU, "first");
    sendTo(FREE, "copied");
    Queue source = (Queue) broker.getDestination(FREE);

    assertThatThrownBy(
            () -> source.copyMatchingMessagesTo(broker.getAdminConnectionContext(), "", EU))
        .isInstanceOf(ResourceAllocationException.class);

    assertThat(stored(EU)).isEqualTo(1);
  }

  @Test
  void aCopyThatReachesTheQuotaSaysHowFarItGot() throws Exception {
    startWith(oneMessageEach("orders.>"));
    sendTo(FREE, "first");
    sendTo(FREE, "second");
    Queue source = (Queue) broker.getDestination(FREE);
    sendTo(EU, "full");

    assertThatThrownBy(
            () -> source.copyMatchingMessagesTo(broker.getAdminConnectionContext(), "", EU))
        .hasMessageContainingAll("stopped after 0 messages", "make room");

    ((Queue) broker.getDestination(EU)).purge();
    assertThat(source.copyMatchingMessagesTo(broker.getAdminConnectionContext(), "", EU, 1))
        .isOne();
    assertThat(stored(EU)).isOne();
  }

  private long sweepsThatKeptUs() {
    return log.lines().stream().filter(line -> line.contains("orders.us is kept")).count();
  }

  @Test
  void inactivitySweepKeepsAnEmptyQueueInWhichASendWaits() throws Exception {
    policy.setGcInactiveDestinations(true);
    policy.setInactiveTimeoutBeforeGC(1);
    broker.setSchedulePeriodForDestinationPurge(10);
    startWith(shared("orders.>", "1"));
    broker.getSystemUsage().setSendFailIfNoSpaceAfterTimeout(Integer.MAX_VALUE);
    sendTo(EU, "first");
    Session session = session("", Session.AUTO_ACKNOWLEDGE);
    Future<Void> send =
        inBackground(
            () -> session.createProducer(null).send(US, session.createTextMessage("second")));
    until(() -> sweepsThatKeptUs() > 1 && isAnyThreadWaitingForSpace());

    // The store's limit extends the time between the quota's end and the send's next check.
    Destination queue = broker.getDestination(US);
    broker.getSystemUsage().getStoreUsage().setLimit(1);
    assertThat(drain(broker, EU)).containsExactly("first");
    awaitNoUse();
    long sweeps = sweepsThatKeptUs();
    until(() -> sweepsThatKeptUs() > sweeps + 1 || queue.isDisposed() || send.isDone());

    session("", Session.AUTO_ACKNOWLEDGE).createConsumer(US);
    broker.getSystemUsage().getStoreUsage().setLimit(Long.MAX_VALUE);
    send.get();
    assertThat(stored(US)).isEqualTo(1);
  }

  private static boolean isAnyThreadWaitingForSpace() {
    return Thread.getAllStackTraces().values().stream()
        .flatMap(Stream::of)
        .anyMatch(frame ->
            frame.getClassName().equals(QuotaUsage.class.getName())
                && frame.getMethodName().equals("waitForSpace"));
  }

  @Test
  void queueCachesAgainAfterRefusedAndBlockedSends() throws Exception {
    startWith(oneMessageEach("orders.>"));
    sendTo(EU, "first");
    stop();
    startWith(oneMessageEach("orders.>"));
    Queue queue = (Queue) broker.getDestination(EU);
    assertThat(queue.getMessages().isCacheEnabled()).isFalse();

    Future<Void> send = blockedSend(EU, "second");
    broker.getSystemUsage().setSendFailIfNoSpaceAfterTimeout(1);
    assertRefused(EU);
    broker.getSystemUsage().setSendFailIfNoSpace(true);
    assertRefused(EU);
    assertThat(queue.getSystemUsage().getStoreUsage().isFull()).isTrue(); // not by a send
    try (var consumer = session("", Session.AUTO_ACKNOWLEDGE).createConsumer(EU)) {
      assertThat(consumer.receive().getBody(String.class)).isEqualTo("first");
      assertThat(consumer.receive().getBody(String.class)).isEqualTo("second");
    }
    send.get();
    awaitNoUse();
    sendTo(EU, "third");

    assertThat(queue.getMessages().isCacheEnabled()).isTrue();
  }

  @Test
  void jobOfAnotherSchedulerStoreEntersAFullQueue() throws Exception {
    broker.setJobSchedulerStore(new InMemoryJobSchedulerStore());
    broker.setSchedulerSupport(true);
    startWith(oneMessageEach("orders.>"));
    broker.getSystemUsage().setSendFailIfNoSpace(true);
    sendTo(EU, "first");
    Session session = session("", Session.AUTO_ACKNOWLEDGE);

    long delay = 1;
    for (ActiveMQQueue queue : List.of(EU, FREE)) {
      session.createProducer(queue).send(delayed(session, "job", delay++));
    }

    assertThat(session.createConsumer(FREE).receive()).isNotNull();
    assertThat(drain(broker, EU)).containsExactly("first", "job");
  }

  @Test
  void deletingAQueueWithAVmCursorFreesItsMemory() throws Exception {
    policy.setPendingQueuePolicy(new VMPendingQueueMessageStoragePolicy());
    broker.setAdvisorySupport(false);
    startWith(oneMessageEach("orders.>"));
    sendTo(EU, "first");
    assertThat(broker.getSystemUsage().getMemoryUsage().getUsage()).isPositive();

    broker.removeDestination(EU);

    assertThat(broker.getSystemUsage().getMemoryUsage().getUsage()).isZero();
  }

  @Test
  void transactionCanExceedTheQuotaAndTheNextOneRollsBack() throws Exception {
    startWith(oneMessageEach("orders.>"));
    broker.getSystemUsage().setSendFailIfNoSpace(true);

    for (TransactedClient.Kind kind : TransactedClient.Kind.values()) {
      try (TransactedClient client = new TransactedClient(address(), kind)) {
        client.begin();
        client.send(EU, 3, 100, 0);
        client.commit();
        client.begin();
        client.send(FREE, 1, 100, 0);
        client.send(EU, 1, 100, 0);
        assertThatThrownBy(client::commit).hasStackTraceContaining("Persistent store is Full");
      }
      assertThat(List.of(stored(EU), stored(FREE))).as("%s", kind).containsExactly(3, 0);
      ((Queue) broker.getDestination(EU)).purge();
      awaitNoUse();
    }
  }

  @Test
  void quotaAppliesIfTheChainWasBuiltBeforeItWasSet() throws Exception {
    broker.setDataDirectoryFile(directory.resolve("data").toFile());
    broker.setPersistenceAdapter(adapter);
    broker.getSystemUsage().setSendFailIfNoSpace(true);
    broker.getBroker();
    startWith(oneMessageEach("orders.>"));

    sendTo(EU, "first");
    assertRefused(EU);
  }

  @Test
  void refusedSendsDoNotFillTheProducersWindow() throws Exception {
    startWith(oneMessageEach("orders.>"));
    broker.getSystemUsage().setSendFailIfNoSpace(true);
    sendTo(EU, "first");
    Session session =
        session("&jms.useAsyncSend=true&jms.producerWindowSize=100", Session.AUTO_ACKNOWLEDGE);
    MessageProducer producer = session.createProducer(EU);

    for (int count = 0; count < 3; count++) {
      producer.send(session.createTextMessage("refused"));
    }
    until(() -> errors.size() == 3);
    assertThat(drain(broker, EU)).containsExactly("first");
    awaitNoUse();
    producer.send(session.createTextMessage("resumed"));
    until(() -> stored(EU) == 1);
  }

  @Test
  void sendThatMemoryHasPostponedDoesNotBlockTheDispatchThread() throws Exception {
    startWith(oneMessageEach("orders.>"));
    sendTo(EU, "first");
    Destination queue = broker.getDestination(EU);
    queue.getMemoryUsage().setLimit(100_000);
    queue.getMemoryUsage().increaseUsage(100_000);
    Future<Void> send = blockedSend(EU, "postponed");

    queue.getMemoryUsage().decreaseUsage(100_000);

    send.get();
    assertThat(drain(broker, EU)).containsExactly("first", "postponed");
  }

  @Test
  void deadLettersAndMovedMessagesEnterAFullQueue() throws Exception {
    policy.setExpireMessagesPeriod(10);
    startWith(oneMessageEach("orders.>, ActiveMQ.DLQ"));
    sendTo(DLQ, "old");
    sendTo(FREE, "rejected");
    Session session =
        session("&jms.redeliveryPolicy.maximumRedeliveries=0", Session.SESSION_TRANSACTED);

    try (var consumer = session.createConsumer(FREE)) {
      consumer.receive();
      session.rollback();
      until(() -> stored(DLQ) == 2);
    }
    session
        .createProducer(EU)
        .send(session.createTextMessage("expired"), DeliveryMode.PERSISTENT, 4, 20);
    session.commit();
    until(() -> stored(DLQ) == 3 && stored(EU) == 0 && stored(FREE) == 0);
    sendTo(US, "first");
    ((Queue) broker.getDestination(DLQ))
        .moveMatchingMessagesTo(broker.getAdminConnectionContext(), "", US);

    assertThat(drain(broker, US)).containsExactly("first", "old", "rejected", "expired");
  }
}
