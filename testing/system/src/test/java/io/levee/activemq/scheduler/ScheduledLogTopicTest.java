package io.levee.activemq.scheduler;

import static io.levee.Jms.delayed;
import static io.levee.Jms.receive;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.levee.activemq.ReplayCase;
import jakarta.jms.Connection;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.ScheduledMessage;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.DestinationFilter;
import org.apache.activemq.broker.region.DestinationInterceptor;
import org.apache.activemq.broker.region.virtual.CompositeTopic;
import org.apache.activemq.broker.region.virtual.VirtualDestination;
import org.apache.activemq.broker.region.virtual.VirtualDestinationInterceptor;
import org.apache.activemq.broker.scheduler.JobScheduler;
import org.apache.activemq.command.ActiveMQTopic;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A job that is fired again, as after a kill, reaches a log topic once. */
final class ScheduledLogTopicTest extends ReplayCase {

  private static final String SECOND = "news.second";

  /** Runs when a job's copies are in its transaction, which has not committed yet. */
  private final AtomicReference<Callable<?>> beforeJobCommit = new AtomicReference<>();

  @Override
  public void configure(BrokerService starting) {
    starting.setSchedulerSupport(true);
    CompositeTopic both = new CompositeTopic();
    both.setName("both");
    both.setConcurrentSend(true);
    both.setForwardTo(List.of(new ActiveMQTopic(TOPIC), new ActiveMQTopic(SECOND)));
    VirtualDestinationInterceptor virtual =
        new VirtualDestinationInterceptor() {
          @Override
          public Destination intercept(Destination destination) {
            Destination forwarding = super.intercept(destination);
            return destination.getName().equals("both") ? hooked(forwarding) : forwarding;
          }
        };
    virtual.setVirtualDestinations(new VirtualDestination[] {both});
    starting.setDestinationInterceptors(new DestinationInterceptor[] {virtual});
  }

  private Destination hooked(Destination composite) {
    return new DestinationFilter(composite) {
      @Override
      public void send(ProducerBrokerExchange producer, org.apache.activemq.command.Message message)
          throws Exception {
        super.send(producer, message);
        Callable<?> hook = beforeJobCommit.getAndSet(null);
        if (hook != null) {
          hook.call();
        }
      }
    };
  }

  /** The client's copies run on the pool threads that have just run the job's. */
  @Test
  void aClientsAppendDuringAJobDoesNotCountAsTheJobs() throws Exception {
    Session client = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
    beforeJobCommit.set(() -> {
      send(client, "both", numbered(1, 10));
      throw new IOException("before the job's commit");
    });
    session.createProducer(session.createTopic("both")).send(delayed(session, "tick", 10));

    JobScheduler jobs = broker.getJobSchedulerStore().getJobScheduler("JMS");
    await().until(() -> beforeJobCommit.get() == null && jobs.getAllJobs().isEmpty());
    send(session, SECOND, "the end");
    MessageConsumer second = session.createConsumer(session.createTopic(SECOND), FROM_BEGINNING);
    assertThat(receiveAll(replay(FROM_BEGINNING)))
        .hasSize(11)
        .startsWith(numbered(1, 10))
        .endsWith("tick");
    assertThat(receive(second, 12)).startsWith(numbered(1, 10)).endsWith("tick", "the end");
  }

  @ParameterizedTest
  @CsvSource({TOPIC + ", false", TOPIC + ", true", "both, false"})
  void eachRunOfARepeatingJobIsAppendedOnce(String target, boolean durable) throws Exception {
    if (durable) {
      subscribeOffline();
    }
    JobScheduler jobs = broker.getJobSchedulerStore().getJobScheduler("JMS");
    AtomicInteger firings = new AtomicInteger();
    jobs.addListener((id, payload) -> {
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
