package io.levee.activemq.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.system.Setups;
import io.levee.system.TestBroker;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.apache.activemq.ActiveMQMessageConsumer;
import org.apache.activemq.broker.region.policy.PolicyEntry;
import org.apache.activemq.command.ActiveMQQueue;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random sends, commits, rollbacks, reconnects and kills, with a stalled group and messages without
 * a consumer at the head of the queue. A stream is the messages of one type, group and priority.
 * The test numbers them, and each message that arrives must be the first that is not committed.
 *
 * <p>{@code -Dlevee.lookahead.seeds=N} runs more seeds.
 */
@Tag("slow")
final class LookaheadCrashTest {

  private static final ActiveMQQueue QUEUE = new ActiveMQQueue("work");
  private static final List<String> TYPES = List.of("a", "b", "grouped", "grouped", "unwanted");
  private static final int STEPS = 120;
  private static final int KILLS = 2;

  private final Map<String, Integer> sent = new HashMap<>();
  private final Map<String, Integer> committed = new HashMap<>();

  /** What {@link #committed} is if a commit that a kill interrupted has succeeded. */
  private final Map<String, Integer> inDoubt = new HashMap<>();

  private final List<Client> clients = new ArrayList<>();
  private final Map<Session, MessageProducer> producers = new HashMap<>();

  @TempDir Path directory;
  private TestBroker broker;
  private Random random;
  private boolean prioritized;
  private int maxBytes;
  private Session sender;
  private Session plainSender;
  private Client stalled;

  static LongStream seeds() {
    return LongStream.range(0, Long.getLong("levee.lookahead.seeds", 1));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void eachMessageIsCommittedOnceAndInOrder(long seed) throws Exception {
    random = new Random(seed * 7919);
    prioritized = seed % 2 == 1;
    maxBytes = seed % 3 == 0 ? 20_000 : 500;
    try (TestBroker forked = broker(prioritized, seed % 4 < 2 ? 20 : 200)) {
      broker = forked.start();
      sender = broker.connect("").createSession(Session.SESSION_TRANSACTED);
      for (int count = 0; count < 450; count++) {
        send(sender, "grouped", "stalled", 9);
        if (count % 10 == 9) {
          sender.commit();
        }
      }
      connect();
      for (int step = 1; step <= STEPS; step++) {
        Client client = clients.get(random.nextInt(clients.size()));
        if (step % (STEPS / KILLS) == STEPS / KILLS / 2) {
          killDuringCommit(client);
        } else {
          step(client);
        }
      }

      drain(false);
      stalled.connection.close();
      clients.add(new Client("unwanted", 100));
      drain(true);
      assertThat(sender.createBrowser(QUEUE).getEnumeration().hasMoreElements()).isFalse();
    }
  }

  private TestBroker broker(boolean priorities, int page) {
    return TestBroker.levee(directory)
        .forked("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC")
        .with(service -> {
          service.getSystemUsage().getMemoryUsage().setLimit(8 << 20);
          PolicyEntry policy = Setups.defaultPolicy(service);
          policy.setPrioritizedMessages(priorities);
          policy.setMaxPageSize(page);
          policy.setExpireMessagesPeriod(priorities ? 300 : 0);
        });
  }

  private void connect() throws JMSException {
    plainSender = broker.connect("").createSession(Session.AUTO_ACKNOWLEDGE);
    stalled = new Client("grouped", 1);
    Awaitility.await()
        .atMost(TestBroker.LIMIT)
        .until(() -> ((ActiveMQMessageConsumer) stalled.consumer).getMessageSize() == 1);
    clients.clear();
    for (String type : List.of("a", "b", "grouped", "grouped", "grouped")) {
      clients.add(new Client(type, 1 + random.nextInt(20)));
    }
  }

  private void step(Client client) throws JMSException {
    int draw = random.nextInt(100);
    if (draw < 30) {
      sendSome();
      return;
    }
    Map<String, Integer> received = client.receive(1 + random.nextInt(20));
    if (draw < 70) {
      client.commit(received);
    } else if (draw < 85) {
      client.session.rollback();
    } else {
      client.connection.close();
      clients.set(clients.indexOf(client), new Client(client.type, 1 + random.nextInt(20)));
    }
  }

  private void sendSome() throws JMSException {
    boolean transacted = random.nextInt(4) > 0;
    Session session = transacted ? sender : plainSender;
    for (int left = random.nextInt(transacted ? 40 : 5); left >= 0; left--) {
      String type = TYPES.get(random.nextInt(TYPES.size()));
      String group = type.equals("grouped") ? "group" + random.nextInt(8) : null;
      send(session, type, group, prioritized ? random.nextInt(9) : 4);
    }
    if (transacted) {
      session.commit();
    }
  }

  private void send(Session session, String type, String group, int priority) throws JMSException {
    String stream = type + "/" + group + "/" + priority;
    BytesMessage message = session.createBytesMessage();
    message.writeBytes(new byte[random.nextInt(maxBytes)]);
    message.setJMSType(type);
    if (group != null) {
      message.setStringProperty("JMSXGroupID", group);
    }
    if (!producers.containsKey(session)) {
      producers.put(session, session.createProducer(QUEUE));
    }
    MessageProducer producer = producers.get(session);
    if (random.nextInt(20) == 0 && !"stalled".equals(group)) {
      producer.send(message, DeliveryMode.PERSISTENT, priority, 50); // in no stream
    }
    message.setStringProperty("stream", stream);
    message.setIntProperty("number", sent.merge(stream, 1, Integer::sum));
    producer.send(message, DeliveryMode.PERSISTENT, priority, 0);
  }

  private void killDuringCommit(Client client) throws Exception {
    sendSome();
    Map<String, Integer> received = client.receive(10);
    CompletableFuture<Void> kill =
        CompletableFuture.runAsync(
            broker::kill,
            CompletableFuture.delayedExecutor(random.nextInt(3_000), TimeUnit.MICROSECONDS));
    try {
      client.commit(received);
    } catch (JMSException unknownOutcome) {
      inDoubt.putAll(received);
    }
    kill.get();
    broker.start();
    sender = broker.connect("").createSession(Session.SESSION_TRANSACTED);
    connect();
    for (String doubted : inDoubt.keySet()) { // a further message shows the outcome
      String[] stream = doubted.split("/", -1);
      String group = stream[1].equals("null") ? null : stream[1];
      send(sender, stream[0], group, Integer.parseInt(stream[2]));
      sender.commit();
    }
  }

  private void drain(boolean all) {
    Awaitility.await()
        .atMost(TestBroker.LIMIT)
        .pollInterval(Duration.ofMillis(1))
        .pollInSameThread()
        .until(
            () -> {
              for (Client client : clients) {
                client.commit(client.receive(20));
              }
              return sent.keySet().stream()
                  .filter(stream -> all || !stream.matches("unwanted.*|.*stalled.*"))
                  .filter(stream -> !sent.get(stream).equals(committed.get(stream)))
                  .toList();
            },
            List::isEmpty);
  }

  /** A transacted consumer of one type. */
  private final class Client {
    final String type;
    final Connection connection;
    final Session session;
    final MessageConsumer consumer;

    Client(String type, int prefetch) throws JMSException {
      this.type = type;
      connection =
          broker.connect(
              "jms.redeliveryPolicy.maximumRedeliveries=-1"
                  + "&jms.redeliveryPolicy.initialRedeliveryDelay=0"
                  + "&jms.redeliveryPolicy.redeliveryDelay=0"
                  + "&jms.prefetchPolicy.all="
                  + prefetch);
      session = connection.createSession(Session.SESSION_TRANSACTED);
      consumer = session.createConsumer(QUEUE, "JMSType = '" + type + "'");
    }

    /** Returns the last number that it has received of each stream. */
    Map<String, Integer> receive(int most) throws JMSException {
      Map<String, Integer> received = new HashMap<>();
      for (int count = 0; count < most; count++) {
        Message message = consumer.receive(5);
        if (message == null) {
          break;
        }
        String stream = message.getStringProperty("stream");
        if (stream != null) {
          int number = message.getIntProperty("number");
          Integer last = inDoubt.remove(stream);
          if (last != null && number == last + 1) {
            committed.put(stream, last);
          }
          int before = received.getOrDefault(stream, committed.getOrDefault(stream, 0));
          assertThat(number).as(stream).isEqualTo(before + 1);
          received.put(stream, number);
        }
      }
      return received;
    }

    void commit(Map<String, Integer> received) throws JMSException {
      session.commit();
      committed.putAll(received);
    }
  }
}
