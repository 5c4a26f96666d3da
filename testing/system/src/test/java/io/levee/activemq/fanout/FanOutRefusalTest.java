package io.levee.activemq.fanout;

import static io.levee.BrokerSetups.compositeQueue;
import static io.levee.BrokerSetups.logPolicy;
import static io.levee.BrokerSetups.logTopics;
import static io.levee.BrokerSetups.setVirtual;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.activemq.FaultCase;
import io.levee.activemq.TopicLogPolicy;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.broker.region.virtual.CompositeQueue;
import org.apache.activemq.broker.region.virtual.VirtualTopic;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A send that a topic's log refuses leaves no copy, wherever the topic is among the targets. */
final class FanOutRefusalTest extends FaultCase {

  private static final ActiveMQTopic LOGGED = new ActiveMQTopic("VirtualTopic.logged");
  private static final ActiveMQQueue A = new ActiveMQQueue("Consumer.a.VirtualTopic.logged");
  private static final ActiveMQQueue B = new ActiveMQQueue("Consumer.b.VirtualTopic.logged");
  private static final ActiveMQQueue FORWARDING = new ActiveMQQueue("forwarding");
  private static final ActiveMQQueue LIST = new ActiveMQQueue("orders,topic://VirtualTopic.logged");

  private void startWithLog(String kind) throws Exception {
    VirtualTopic virtual = new VirtualTopic();
    virtual.setName("VirtualTopic.>");
    virtual.setTransactedSend(kind.equals("transactedSend"));
    virtual.setConcurrentSend(kind.equals("concurrentSend"));
    CompositeQueue composite = compositeQueue(FORWARDING.getPhysicalName(), List.of(LOGGED, QUEUE));
    setVirtual(broker, virtual, composite);
    broker.setDestinations(new ActiveMQDestination[] {A, B, QUEUE});
    TopicLogPolicy policy = logPolicy(LOGGED.getPhysicalName());
    policy.setRetainBytes("20kb");
    logTopics(broker, policy);
    start();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "virtual",
        "transactedSend",
        "concurrentSend",
        "composite",
        "list",
        "async",
        "nonPersistent",
        "nonPersistentSync"
      })
  void aRefusedSendReachesNoQueueAndNoSubscriber(String kind) throws Exception {
    startWithLog(kind);
    ActiveMQDestination target =
        Map.<String, ActiveMQDestination>of("composite", FORWARDING, "list", LIST)
            .getOrDefault(kind, LOGGED);
    ActiveMQConnectionFactory factory = new ActiveMQConnectionFactory(address());
    factory.setClientID("client");
    factory.setUseAsyncSend(kind.equals("async"));
    factory.setAlwaysSyncSend(kind.equals("nonPersistentSync"));
    CompletableFuture<JMSException> refusal = new CompletableFuture<>();
    factory.setExceptionListener(refusal::complete);
    try (Connection connection = factory.createConnection()) {
      connection.start();
      Session session = connection.createSession(Session.AUTO_ACKNOWLEDGE);
      List<MessageConsumer> consumers = new ArrayList<>();
      consumers.add(session.createDurableSubscriber(LOGGED, "durable"));
      consumers.add(session.createConsumer(LOGGED));
      for (ActiveMQQueue queue : target.isTopic() ? List.of(A, B) : List.of(A, B, QUEUE)) {
        consumers.add(session.createConsumer(queue));
      }
      MessageProducer producer = session.createProducer(target);
      producer.setDeliveryMode(
          kind.startsWith("nonPersistent") ? DeliveryMode.NON_PERSISTENT : DeliveryMode.PERSISTENT);

      try {
        producer.send(session.createTextMessage("x".repeat(50_000)));
      } catch (JMSException e) {
        refusal.complete(e);
      }
      assertThat(refusal.get(60, SECONDS)).hasMessageContaining("TOPIC_");
      producer.send(session.createTextMessage("accepted"));

      for (MessageConsumer consumer : consumers) {
        assertThat(((TextMessage) consumer.receive(60_000)).getText()).isEqualTo("accepted");
      }
    }
  }
}
