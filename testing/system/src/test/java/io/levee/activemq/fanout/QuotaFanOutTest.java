package io.levee.activemq.fanout;

import static io.levee.BrokerSetups.compositeQueue;
import static io.levee.Jms.delayed;
import static io.levee.Tasks.inBackground;
import static io.levee.Tasks.until;
import static io.levee.activemq.limit.Quotas.oneMessageEach;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.activemq.StoreQuota;
import jakarta.jms.ResourceAllocationException;
import jakarta.jms.Session;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.policy.SharedDeadLetterStrategy;
import org.apache.activemq.broker.region.policy.VMPendingQueueMessageStoragePolicy;
import org.apache.activemq.broker.region.virtual.CompositeQueue;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sends to several destinations, one of which is at its store quota. */
@Timeout(120)
final class QuotaFanOutTest extends FanOutCase {

  private static final ActiveMQQueue FULL = new ActiveMQQueue("Consumer.full.VirtualTopic.events");
  private static final ActiveMQQueue COMPOSITE = new ActiveMQQueue("composite");

  private void startAndFill(boolean concurrentSend) throws Exception {
    CompositeQueue composite = compositeQueue(COMPOSITE.getQueueName(), List.of(HEALTHY, FULL));
    composite.setConcurrentSend(concurrentSend);
    virtuals.add(composite);
    virtualTopic.setConcurrentSend(concurrentSend);
    adapter.setStoreQuotas(List.of(oneMessageEach("Consumer.full.>")));
    startWithQueues();
    inSession(session -> send(session, FULL, "first"));
  }

  private static void sendLater(Session session, ActiveMQDestination to, String text)
      throws Exception {
    session.createProducer(null).send(to, delayed(session, text, 1));
  }

  @Test
  void noTargetGetsACopyUntilAllHaveRoom() throws Exception {
    startAndFill(false);
    broker.getSystemUsage().setSendFailIfNoSpace(true);
    Session session = session();
    ActiveMQQueue both = new ActiveMQQueue(HEALTHY.getQueueName() + "," + FULL.getQueueName());
    for (ActiveMQDestination to : List.of(VIRTUAL, COMPOSITE, both)) {
      assertThatThrownBy(() -> send(session, to, "refused"))
          .isInstanceOf(ResourceAllocationException.class);
    }
    assertThatThrownBy(() -> publish(Publisher.MQTT)).isInstanceOf(IOException.class);

    broker.getSystemUsage().setSendFailIfNoSpace(false);
    Future<Void> send = inBackground(() -> publish(Publisher.OPENWIRE));
    until(() -> blockedSends(broker.getDestination(FULL)) == 1);
    assertThat(List.of(stored(HEALTHY), stored(OTHER))).containsOnly(0);
    assertThat(session.createConsumer(FULL).receive().getBody(String.class)).isEqualTo("first");
    send.get();
    assertThat(drain(broker, HEALTHY)).containsExactly("m");
    assertThat(enqueued(FULL)).isEqualTo(2);
  }

  @Test
  void postponedSendThatTheQuotaThenRefusesIsNotConfirmed() throws Exception {
    startAndFill(false);

    for (Publisher publisher :
        List.of(Publisher.OPENWIRE, Publisher.AMQP, Publisher.STOMP, Publisher.MQTT)) {
      broker.getSystemUsage().setSendFailIfNoSpace(false);
      Destination queue = fill(FULL);
      Future<Void> send = inBackground(() -> publish(publisher));
      until(() -> blockedSends(queue) == 1);
      broker.getSystemUsage().setSendFailIfNoSpace(true);
      queue.getMemoryUsage().decreaseUsage(100_000);

      assertThatThrownBy(send::get, "%s", publisher).isInstanceOf(ExecutionException.class);
      until(() -> blockedSends(queue) == 0);
    }

    assertThat(drain(broker, FULL)).containsExactly("first");
    until(() -> adapter.quotaUsage().containsValue(0L));
    publish(Publisher.MQTT);
    assertThat(List.of(stored(HEALTHY), stored(OTHER), stored(FULL))).containsOnly(1);
  }

  @Test
  void copiesThatWaitInATopicDoNotHoldUpTheScheduler() throws Exception {
    ActiveMQTopic topic = new ActiveMQTopic("news");
    virtuals.add(compositeQueue(COMPOSITE.getQueueName(), List.of(topic)));
    StoreQuota quota = oneMessageEach(null);
    quota.setTopic("news");
    adapter.setStoreQuotas(List.of(quota));
    startWithQueues();
    Session session = session();
    session.createDurableSubscriber(topic, "s").close();
    send(session, topic, "first");
    Future<Void> forwarded =
        inBackground(() -> inSession(own -> send(own, COMPOSITE, "forwarded")));
    until(() -> blockedSends(broker.getDestination(topic)) == 1);

    sendLater(session, topic, "job");
    sendLater(session, QUEUE, "unrelated");
    assertThat(session.createConsumer(QUEUE).receive()).isNotNull();
    ActiveMQQueue list = new ActiveMQQueue("free,topic://news");
    Future<Void> listed = inBackground(() -> inSession(own -> send(own, list, "listed")));
    until(() -> blockedSends(broker.getDestination(topic)) == 2);

    var reader = session.createDurableSubscriber(topic, "s");
    assertThat(List.of(reader.receive(), reader.receive(), reader.receive(), reader.receive()))
        .map(message -> message.getBody(String.class))
        .containsExactlyInAnyOrder("first", "forwarded", "listed", "job");
    forwarded.get();
    listed.get();
  }

  @Test
  void brokerStopsWhileACopyWaitsOnAnotherThread() throws Exception {
    startAndFill(true);
    var connection = connect();
    connection.setUseAsyncSend(true);
    send(connection.createSession(Session.AUTO_ACKNOWLEDGE), COMPOSITE, "blocked");
    until(() -> blockedSends(broker.getDestination(FULL)) == 1);

    stop();

    until(connection::isTransportFailed);
    start();
    assertThat(drain(broker, FULL)).containsExactly("first");
  }

  @Test
  void dropOnResourceLimitLeavesOutOnlyTheFullQueue() throws Exception {
    virtualTopic.setDropOnResourceLimit(true);
    startAndFill(false);
    List<Publisher> publishers =
        List.of(Publisher.OPENWIRE, Publisher.XA_TWO_PHASE, Publisher.SCHEDULED);

    broker.getSystemUsage().setSendFailIfNoSpaceAfterTimeout(1);
    for (boolean atOnce : new boolean[] {false, true}) {
      broker.getSystemUsage().setSendFailIfNoSpace(atOnce);
      for (Publisher publisher : publishers) {
        publish(publisher);
      }
    }

    assertThat(List.of(stored(HEALTHY), stored(OTHER))).containsOnly(2 * publishers.size());
    assertThat(drain(broker, FULL)).containsExactly("first");
    until(() -> adapter.quotaUsage().containsValue(0L));
    publish(Publisher.OPENWIRE);
    assertThat(stored(FULL)).isEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource({"false, false", "true, false", "false, true"})
  void dueJobsWaitWithoutBlockingOtherJobs(boolean concurrentSend, boolean vmCursor)
      throws Exception {
    if (vmCursor) {
      policy(FULL).setPendingQueuePolicy(new VMPendingQueueMessageStoragePolicy());
    }
    startAndFill(concurrentSend);
    Session session = session();

    sendLater(session, VIRTUAL, "virtual");
    sendLater(session, COMPOSITE, "composite");
    sendLater(session, QUEUE, "unrelated");
    assertThat(session.createConsumer(QUEUE).receive()).isNotNull();
    assertThat(List.of(stored(FULL), stored(HEALTHY))).containsExactly(1, 0);

    var consumer = session.createConsumer(FULL);
    assertThat(consumer.receive().getBody(String.class)).isEqualTo("first");
    assertThat(List.of(consumer.receive(), consumer.receive()))
        .map(message -> message.getBody(String.class))
        .containsExactlyInAnyOrder("virtual", "composite");
    awaitNoJobs();
    assertThat(drain(broker, HEALTHY)).containsExactlyInAnyOrder("virtual", "composite");
  }

  @Test
  void deadLetterThatIsCopiedOnOtherThreadsEntersAFullQueue() throws Exception {
    SharedDeadLetterStrategy strategy = new SharedDeadLetterStrategy();
    strategy.setDeadLetterQueue(COMPOSITE);
    policy(QUEUE).setDeadLetterStrategy(strategy);
    startAndFill(true);
    send("rejected");
    var connection = connect();
    connection.getRedeliveryPolicy().setMaximumRedeliveries(0);
    Session session = connection.createSession(Session.SESSION_TRANSACTED);

    session.createConsumer(QUEUE).receive();
    session.rollback();

    until(() -> stored(QUEUE) == 0);
    assertThat(drain(broker, FULL)).containsExactly("first", "rejected");
  }
}
