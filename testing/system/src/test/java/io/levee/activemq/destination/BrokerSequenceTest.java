package io.levee.activemq.destination;

import static io.levee.Jms.started;
import static io.levee.Jms.startedAs;
import static io.levee.activemq.AdapterInternals.handle;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.BrokerSetups;
import io.levee.activemq.FailoverCase;
import io.levee.activemq.FaultCase;
import io.levee.activemq.StartedAdapter;
import io.levee.activemq.schema.BrokerCollections;
import io.levee.system.TestBroker;
import jakarta.jms.Connection;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.command.ActiveMQTextMessage;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.store.MessageStore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The broker's sequence numbers rise across restarts, so it knows what was only prefetched. */
@Timeout(120)
final class BrokerSequenceTest extends FaultCase {

  private static final ActiveMQTopic TOPIC = new ActiveMQTopic("news");
  private static final long A_YEAR = TimeUnit.DAYS.toMicros(365);

  /** Sends and consumes a message, which leaves the store empty. */
  private static long nextNumber(String url) throws Exception {
    try (Connection client = started(url)) {
      Session session = client.createSession(Session.SESSION_TRANSACTED);
      send(session, "numbered");
      session.commit();
      ActiveMQMessage message = (ActiveMQMessage) session.createConsumer(QUEUE).receive(60_000);
      session.commit();
      return message.getMessageId().getBrokerSequenceId();
    }
  }

  private static ActiveMQTextMessage numbered(ActiveMQDestination to, int id, long number)
      throws Exception {
    ActiveMQTextMessage message = StartedAdapter.message(to, id);
    message.getMessageId().setBrokerSequenceId(number);
    return message;
  }

  private Connection subscriber() throws Exception {
    return startedAs("reader", address());
  }

  private static MessageConsumer consumer(Session session, ActiveMQDestination from)
      throws Exception {
    return from.isTopic()
        ? session.createDurableSubscriber(TOPIC, "durable")
        : session.createConsumer(from);
  }

  private void publish(ActiveMQDestination to, int count) throws Exception {
    inSession(session -> {
      for (int i = 0; i < count; i++) {
        session.createProducer(to).send(session.createTextMessage("new"));
      }
    });
  }

  /** Each consumer prefetches all that is left, takes one message and closes. */
  private void assertNoneIsRedelivered(ActiveMQDestination from, int count) throws Exception {
    try (Connection client = subscriber()) {
      Session session = client.createSession(Session.SESSION_TRANSACTED);
      for (int left = count; left > 0; left--) {
        try (MessageConsumer consumer = consumer(session, from)) {
          FailoverCase.awaitPrefetched(consumer, left);
          assertThat(consumer.receive(60_000).getJMSRedelivered()).as("%d left", left).isFalse();
          session.commit();
        }
      }
    }
  }

  private void subscribe() throws Exception {
    try (Connection client = subscriber()) {
      consumer(client.createSession(), TOPIC).close();
    }
  }

  @Test
  void prefetchedMessagesAreNotRedeliveredAfterARestart() throws Exception {
    start();
    subscribe();
    publish(new ActiveMQTopic("other"), 100);
    publish(TOPIC, 8);
    stop();
    start();
    publish(TOPIC, 8);
    assertNoneIsRedelivered(TOPIC, 16);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aBacklogThatWasNumberedFromZeroIsNotRedelivered(boolean topic) throws Exception {
    ActiveMQDestination to = topic ? TOPIC : QUEUE;
    start();
    subscribe();
    MessageStore store = broker.getDestination(to).getMessageStore();
    int id = 0;
    for (long number : new long[] {201, 202, 1, 2, 201, 202}) {
      store.addMessage(StartedAdapter.CONTEXT, numbered(to, ++id, number));
    }
    handle(adapter).call(open -> open.collections().remove(BrokerCollections.SEQUENCE));
    stop();
    start();
    publish(to, 2);
    assertNoneIsRedelivered(to, 8);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void numbersRiseOnAnEmptiedStore(boolean deleted) throws Exception {
    long last = 0;
    for (int run = 0; run < 3; run++) {
      broker.setDeleteAllMessagesOnStartup(deleted && run == 2);
      start();
      long number = nextNumber(address());
      assertThat(number).isGreaterThan(last);
      last = number;
      stop();
    }
  }

  /** Stores a message as a broker would whose clock is a year ahead. */
  private long storeFromTheFuture() throws Exception {
    long number = BrokerSequence.fromClock() + A_YEAR;
    try (StartedAdapter earlier = new StartedAdapter(adapterDirectory())) {
      MessageStore store = earlier.queue("other");
      store.addMessage(StartedAdapter.CONTEXT, numbered(store.getDestination(), 1, number));
    }
    return number;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void numbersRiseIfTheClockGoesBack(boolean builtBeforeTheStart) throws Exception {
    long stored = storeFromTheFuture();
    adapter.setDirectory(adapterDirectory().toFile());
    broker.setDataDirectoryFile(directory.resolve("data").toFile());
    broker.setPersistenceAdapter(adapter);
    if (builtBeforeTheStart) {
      broker.getBroker();
    }
    start();
    assertThat(nextNumber(address())).isGreaterThan(stored);
  }

  @Test
  void numbersRiseAfterAKillWithoutTheClock() throws Exception {
    storeFromTheFuture();
    long beforeKill;
    try (TestBroker process = BrokerSetups.killable(directory).start()) {
      beforeKill = nextNumber(process.url());
      process.kill();
    }
    start();
    assertThat(nextNumber(address())).isGreaterThan(beforeKill);
  }
}
