package io.levee.activemq.scheduler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.levee.activemq.ReplayCase;
import jakarta.jms.Connection;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.ScheduledMessage;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.region.DestinationInterceptor;
import org.apache.activemq.broker.region.virtual.CompositeTopic;
import org.apache.activemq.broker.region.virtual.VirtualDestination;
import org.apache.activemq.broker.region.virtual.VirtualDestinationInterceptor;
import org.apache.activemq.broker.scheduler.JobScheduler;
import org.apache.activemq.command.ActiveMQTopic;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A job that is fired again, as after a kill, adds nothing to a log topic. */
final class ScheduledLogTopicTest extends ReplayCase {

  private static final String SECOND = "news.second";

  @Override
  public void configure(BrokerService starting) {
    starting.setSchedulerSupport(true);
    CompositeTopic both = new CompositeTopic();
    both.setName("both");
    both.setConcurrentSend(true);
    both.setForwardTo(List.of(new ActiveMQTopic(TOPIC), new ActiveMQTopic(SECOND)));
    VirtualDestinationInterceptor virtual = new VirtualDestinationInterceptor();
    virtual.setVirtualDestinations(new VirtualDestination[] {both});
    starting.setDestinationInterceptors(new DestinationInterceptor[] {virtual});
  }

  @ParameterizedTest
  @CsvSource({TOPIC + ", false", TOPIC + ", true", "both, false"})
  void eachRunOfARepeatingJobIsAppendedOnce(String target, boolean durable) throws Exception {
    if (durable) {
      subscribeOffline();
    }
    JobScheduler jobs = broker.getJobSchedulerStore().getJobScheduler("JMS");
    AtomicInteger firings = new AtomicInteger();
    jobs.addListener(
        (id, payload) -> {
          if (firings.incrementAndGet() % 2 == 1) {
            throw new IllegalStateException("after the message's commit");
          }
        });
    Message message = session.createTextMessage("tick");
    message.setLongProperty(ScheduledMessage.AMQ_SCHEDULED_PERIOD, 10);
    message.setIntProperty(ScheduledMessage.AMQ_SCHEDULED_REPEAT, 1);

    session.createProducer(session.createTopic(target)).send(message);

    await().until(() -> firings.get() == 4 && jobs.getAllJobs().isEmpty());
    assertThat(receiveAll(replay(FROM_BEGINNING))).containsExactly("tick", "tick");
    if (target.equals("both")) {
      send(session, SECOND, "last");
      MessageConsumer second = session.createConsumer(session.createTopic(SECOND), FROM_BEGINNING);
      assertThat(receive(second, 3)).containsExactly("tick", "tick", "last");
    }
  }

  private void subscribeOffline() throws Exception {
    try (Connection subscriber = new ActiveMQConnectionFactory(uri()).createConnection()) {
      subscriber.setClientID("offline");
      Session own = subscriber.createSession(false, Session.AUTO_ACKNOWLEDGE);
      own.createDurableSubscriber(own.createTopic(TOPIC), "all");
    }
  }
}
