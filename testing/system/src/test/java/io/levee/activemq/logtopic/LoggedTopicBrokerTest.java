package io.levee.activemq.logtopic;

import static io.levee.BrokerSetups.compositeQueue;
import static io.levee.Jms.receive;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.activemq.ReplayCase;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.util.List;
import org.apache.activemq.advisory.AdvisorySupport;
import org.apache.activemq.broker.BrokerPlugin;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.jmx.BrokerMBeanSupport;
import org.apache.activemq.broker.jmx.TopicViewMBean;
import org.apache.activemq.broker.region.policy.PolicyEntry;
import org.apache.activemq.broker.region.policy.PolicyMap;
import org.apache.activemq.broker.region.policy.SharedDeadLetterStrategy;
import org.apache.activemq.broker.region.virtual.CompositeQueue;
import org.apache.activemq.broker.region.virtual.VirtualDestination;
import org.apache.activemq.broker.region.virtual.VirtualTopic;
import org.apache.activemq.broker.region.virtual.VirtualTopicInterceptor;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.plugin.java.JavaRuntimeConfigurationBroker;
import org.apache.activemq.plugin.java.JavaRuntimeConfigurationPlugin;
import org.junit.jupiter.api.Test;

/** The broker's own features treat a logged topic like a plain one. */
final class LoggedTopicBrokerTest extends ReplayCase {

  private static final List<String> BOTH = List.of("plain", TOPIC);

  private final PolicyEntry allTopics = new PolicyEntry();

  @Override
  public void configure(BrokerService toBeStarted) throws Exception {
    toBeStarted.setUseJmx(true);
    toBeStarted.getManagementContext().setCreateConnector(false);
    toBeStarted.setUseVirtualTopics(false); // adding the first one replaces the interceptor list
    toBeStarted.setPlugins(new BrokerPlugin[] {new JavaRuntimeConfigurationPlugin(), plugin});
    allTopics.setTopic(">");
    allTopics.setMemoryLimit(1 << 20);
    allTopics.setAdvisoryForDelivery(true);
    allTopics.setSendAdvisoryIfNoConsumers(true);
    PolicyMap policies = new PolicyMap();
    policies.setPolicyEntries(List.of(allTopics));
    toBeStarted.setDestinationPolicy(policies);
  }

  private JavaRuntimeConfigurationBroker runtime() throws Exception {
    return (JavaRuntimeConfigurationBroker)
        broker.getBroker().getAdaptor(JavaRuntimeConfigurationBroker.class);
  }

  private TopicViewMBean view(String topic) throws Exception {
    return (TopicViewMBean)
        broker
            .getManagementContext()
            .newProxyInstance(
                BrokerMBeanSupport.createDestinationName(
                    broker.getBrokerObjectName(), new ActiveMQTopic(topic)),
                TopicViewMBean.class,
                true);
  }

  /** A replaying consumer on the logged topic, an ordinary one on the other. */
  private MessageConsumer subscribe(String topic) throws JMSException {
    return session.createConsumer(
        new ActiveMQTopic(topic), topic.equals(TOPIC) ? FROM_BEGINNING : null);
  }

  @Test
  void jmxShowsCountersAndSubscriptions() throws Exception {
    for (String topic : BOTH) {
      MessageConsumer consumer = subscribe(topic);
      send(session, topic, "a", "b");
      assertThat(view(topic).getEnqueueCount()).as(topic).isEqualTo(2);
      assertThat(view(topic).getConsumerCount()).as(topic).isEqualTo(1);
      assertThat(view(topic).getSubscriptions()).as(topic).hasSize(1);
      view(topic).sendTextMessage("c");
      assertThat(receive(consumer, 3)).containsExactly("a", "b", "c");
    }
  }

  @Test
  void advisoriesReportDeliveriesAndMissingConsumers() throws Exception {
    for (String name : BOTH) {
      ActiveMQDestination topic = new ActiveMQTopic(name);
      MessageConsumer unheard =
          session.createConsumer(AdvisorySupport.getNoTopicConsumersAdvisoryTopic(topic));
      MessageConsumer delivered =
          session.createConsumer(AdvisorySupport.getMessageDeliveredAdvisoryTopic(topic));
      MessageProducer producer = session.createProducer(topic);
      producer.setDeliveryMode(DeliveryMode.NON_PERSISTENT);
      TextMessage first = session.createTextMessage("first");
      TextMessage second = session.createTextMessage("second");
      MessageConsumer consumer = subscribe(name);
      producer.send(first);
      consumer.close();
      producer.send(second);
      assertThat(subject(delivered)).as(name).isEqualTo(first.getJMSMessageID());
      assertThat(subject(delivered)).as(name).isEqualTo(second.getJMSMessageID());
      assertThat(subject(unheard)).as(name).isEqualTo(second.getJMSMessageID());
    }
  }

  /** Older brokers forward the message itself instead of attaching it. */
  private static String subject(MessageConsumer advisories) throws JMSException {
    ActiveMQMessage advisory = (ActiveMQMessage) advisories.receive(60_000);
    return (advisory.getDataStructure() instanceof ActiveMQMessage attached ? attached : advisory)
        .getJMSMessageID();
  }

  @Test
  void aPolicyChangeReachesRunningTopics() throws Exception {
    for (String topic : BOTH) {
      send(session, topic, "a");
      assertThat(view(topic).getMemoryLimit()).as(topic).isEqualTo(1 << 20);
    }
    allTopics.setMemoryLimit(2 << 20);
    runtime().modifyPolicyEntry(allTopics);
    for (String topic : BOTH) {
      assertThat(view(topic).getMemoryLimit()).as(topic).isEqualTo(2 << 20);
    }
  }

  @Test
  void topicsBecomeVirtualAtRunTime() throws Exception {
    send(session, "plain,news", "before");
    VirtualTopic virtual = new VirtualTopic();
    virtual.setName(">");
    virtual.setSelectorAware(true);
    runtime().setVirtualDestinations(new VirtualDestination[] {virtual}, true);
    for (String topic : List.of("plain", TOPIC, "news.later")) {
      MessageConsumer queue =
          session.createConsumer(new ActiveMQQueue("Consumer.a." + topic), "JMSPriority = 9");
      send(session, topic, "low");
      session
          .createProducer(new ActiveMQTopic(topic))
          .send(session.createTextMessage("high"), DeliveryMode.PERSISTENT, 9, 0);
      assertThat(receive(queue, 1)).as(topic).containsExactly("high");
    }
    VirtualTopicInterceptor later =
        (VirtualTopicInterceptor) broker.getDestination(new ActiveMQTopic("news.later"));
    assertThat(later.getTopic().getName()).isEqualTo("news.later");
    assertThat(receiveAll(replay(FROM_BEGINNING))).containsExactly("before", "low", "high");
    assertThat(receive(session.createConsumer(new ActiveMQTopic("news.later"), FROM_BEGINNING), 2))
        .containsExactly("low", "high");
  }

  private static CompositeQueue forward(String queue) {
    return compositeQueue(queue, BOTH.stream().map(ActiveMQTopic::new).toList());
  }

  @Test
  void oneIdThatArrivesThroughTwoQueuesIsDeliveredTwice() throws Exception {
    allTopics.setEnableAudit(false);
    runtime().setVirtualDestinations(new VirtualDestination[] {forward("a"), forward("b")}, true);
    MessageConsumer plain = subscribe("plain");
    session.createProducer(new ActiveMQQueue("a,b")).send(session.createTextMessage("copy"));
    assertThat(receive(plain, 2)).containsExactly("copy", "copy");
    assertThat(receiveAll(replay(FROM_BEGINNING))).containsExactly("copy", "copy");
  }

  @Test
  void theDeadLetterOfEachSubscriptionIsLogged() throws Exception {
    SharedDeadLetterStrategy deadLetters = new SharedDeadLetterStrategy();
    deadLetters.setDeadLetterQueue(new ActiveMQTopic(TOPIC));
    deadLetters.setEnableAudit(false);
    allTopics.setDeadLetterStrategy(deadLetters);
    allTopics.setEnableAudit(false);
    try (Connection client =
        connect("?jms.clientID=c&jms.redeliveryPolicy.maximumRedeliveries=0")) {
      Session failing = client.createSession(true, Session.SESSION_TRANSACTED);
      MessageConsumer first = failing.createDurableSubscriber(new ActiveMQTopic("plain"), "1");
      MessageConsumer second = failing.createDurableSubscriber(new ActiveMQTopic("plain"), "2");
      send(session, "plain", "poison");
      receive(first, 1);
      receive(second, 1);
      failing.rollback();
    }
    assertThat(receiveAll(replay(FROM_BEGINNING))).containsExactly("poison", "poison");
  }

  @Test
  void eachSendCountsOnceAgainstMaxUncommittedCount() throws Exception {
    allTopics.setAdvisoryForDelivery(false);
    broker.setMaxUncommittedCount(10);
    Session transacted = connection.createSession(true, Session.SESSION_TRANSACTED);
    for (String topic : BOTH) {
      MessageConsumer consumer = subscribe(topic);
      send(transacted, topic, numbered(1, 10));
      transacted.commit();
      assertThat(receive(consumer, 10)).as(topic).containsExactly(numbered(1, 10));
    }
  }
}
