package io.levee.activemq.logtopic;

import static io.levee.Jms.receive;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.activemq.ReplayCase;
import jakarta.jms.Connection;
import jakarta.jms.MessageConsumer;
import jakarta.jms.ResourceAllocationException;
import jakarta.jms.Session;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.DestinationFactoryImpl;
import org.apache.activemq.broker.region.DestinationStatistics;
import org.apache.activemq.broker.region.Topic;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.command.Message;
import org.apache.activemq.usage.MemoryUsage;
import org.junit.jupiter.api.Test;

/** Topics from a custom destination factory are logged and keep their class and settings. */
final class LoggedCustomTopicTest extends ReplayCase {

  private static final ActiveMQTopic SUBCLASSED = new ActiveMQTopic(TOPIC);
  private static final ActiveMQTopic CONFIGURED = new ActiveMQTopic("news.configured");
  private static final int PAGE_SIZE = 17;

  private final AtomicInteger dispatched = new AtomicInteger();

  private final class Factory extends DestinationFactoryImpl {
    Factory(BrokerService service) {
      super(service, service.getTaskRunnerFactory(), adapter);
    }

    @Override
    public Destination createDestination(
        ConnectionContext context, ActiveMQDestination name, DestinationStatistics statistics)
        throws Exception {
      if (!name.equals(SUBCLASSED)) {
        Destination plain = super.createDestination(context, name, statistics);
        plain.setMaxPageSize(PAGE_SIZE);
        return plain;
      }
      Topic counting =
          new Topic(
              broker.getBrokerService(),
              name,
              adapter.createTopicMessageStore(SUBCLASSED),
              statistics,
              taskRunnerFactory) {
            @Override
            protected void dispatch(ConnectionContext sender, Message message) throws Exception {
              dispatched.incrementAndGet();
              super.dispatch(sender, message);
            }
          };
      counting.initialize();
      return counting;
    }
  }

  @Override
  public void configure(BrokerService toBeStarted) {
    toBeStarted.setDestinationFactory(new Factory(toBeStarted));
  }

  @Test
  void aSubclassStaysInUseAndIsLogged() throws Exception {
    send("first run");
    restart();
    send("second run");
    assertThat(dispatched).hasValue(2);
    assertThat(receiveAll(replay(FROM_BEGINNING))).containsExactly("first run", "second run");
  }

  @Test
  void aPlainTopicKeepsItsSettingsAndIsLogged() throws Exception {
    send(session, CONFIGURED.getTopicName(), "logged");
    assertThat(broker.getDestination(CONFIGURED).getMaxPageSize()).isEqualTo(PAGE_SIZE);
    assertThat(receive(session.createConsumer(CONFIGURED, FROM_BEGINNING), 1))
        .containsExactly("logged");
  }

  @Test
  void onlyCommittedSendsAreReplayed() throws Exception {
    MessageConsumer consumer = replay(FROM_BEGINNING);
    Session sender = connection.createSession(true, Session.SESSION_TRANSACTED);
    for (String text : new String[] {"small", "large" + " ".repeat(3 << 20)}) {
      send(sender, TOPIC, "no" + text, "no");
      sender.rollback();
      send(sender, TOPIC, text, "last");
      sender.commit();
      assertThat(receive(consumer, 2)).map(String::strip).containsExactly(text.strip(), "last");
    }
    assertThat(receiveAll(consumer)).isEmpty();
  }

  @Test
  void aSendRefusedForLackOfSpaceIsNotLogged() throws Exception {
    broker.getSystemUsage().setSendFailIfNoSpace(true);
    send("accepted");
    MemoryUsage memory = broker.getDestination(SUBCLASSED).getMemoryUsage();
    memory.setLimit(1 << 20);
    memory.increaseUsage(memory.getLimit());
    assertThatThrownBy(() -> send("no memory")).isInstanceOf(ResourceAllocationException.class);
    memory.decreaseUsage(memory.getLimit());
    broker.getSystemUsage().getStoreUsage().setLimit(1);
    assertThatThrownBy(() -> send("no disk")).hasMessageContaining("store is Full");
    broker.getSystemUsage().getStoreUsage().setLimit(0);
    assertThat(receiveAll(replay(FROM_BEGINNING))).containsExactly("accepted");
  }

  @Test
  void aMovedDurableSubscriptionLeavesItsOldTopic() throws Exception {
    try (Connection client = connect("?jms.clientID=reader")) {
      Session own = client.createSession(false, Session.AUTO_ACKNOWLEDGE);
      own.createDurableSubscriber(SUBCLASSED, "durable").close();
      own.createDurableSubscriber(CONFIGURED, "durable").close();
    }
    assertThat(adapter.createTopicMessageStore(SUBCLASSED).getAllSubscriptions()).isEmpty();
    assertThat(adapter.createTopicMessageStore(CONFIGURED).getAllSubscriptions()).hasSize(1);
  }
}
