package io.levee.activemq;

import static io.levee.BrokerSetups.logPolicy;
import static io.levee.BrokerSetups.logTopics;
import static io.levee.Jms.receive;
import static io.levee.Jms.started;

import io.levee.BrokerSetups;
import io.levee.Jms;
import io.levee.system.TestBroker;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.activemq.broker.BrokerService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/**
 * What the tests of replays start from: a broker that keeps {@code news} and all below it, one
 * connection over TCP, and the words that the tests are written in.
 */
@Tag("slow")
public abstract class ReplayCase {

  public static final String TOPIC = BrokerSetups.LOG_TOPIC;
  public static final String FROM_BEGINNING = "levee_from = 'beginning'";

  public TestBroker server;

  @TempDir Path directory;
  public LeveePersistenceAdapter adapter;
  public TopicLogPlugin plugin;
  public BrokerService broker;
  public Connection connection;
  public Session session;

  @BeforeEach
  void start() throws Exception {
    server = TestBroker.levee(directory).with(this::addPlugin).with(this::configure);
    startAndConnect();
  }

  private void addPlugin(BrokerService starting) {
    starting.getSystemUsage().getStoreUsage().setLimit(0); // the disk of a test machine may be full
    plugin = logTopics(starting, logPolicy(TOPIC + ".>"));
  }

  private void startAndConnect() throws Exception {
    broker = TestBroker.bareService();
    adapter = new LeveePersistenceAdapter();
    server.start(broker, adapter);
    connection = connect("");
    session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
  }

  /** For tests that need more of their broker. */
  public void configure(BrokerService toBeStarted) throws Exception {}

  @AfterEach
  void stop() throws Exception {
    connection.close();
    server.stop();
  }

  public void restart() throws Exception {
    stop();
    startAndConnect();
  }

  public String uri() {
    return server.url();
  }

  /** A started connection. */
  public Connection connect(String options) throws JMSException {
    return started(uri() + options);
  }

  public static void send(Session sender, String topic, String... texts) throws JMSException {
    Jms.send(sender, sender.createTopic(topic), texts);
  }

  public void send(String... texts) throws JMSException {
    send(session, TOPIC, texts);
  }

  public MessageConsumer replay(String selector) throws JMSException {
    return session.createConsumer(session.createTopic(TOPIC), selector);
  }

  public static String[] numbered(int from, int to) {
    return IntStream.rangeClosed(from, to).mapToObj(Integer::toString).toArray(String[]::new);
  }

  /** What comes up to a last message, which is sent now. */
  public List<String> receiveAll(MessageConsumer consumer) throws JMSException {
    send("the end");
    List<String> texts = new ArrayList<>();
    while (!texts.contains("the end")) {
      texts.addAll(receive(consumer, 1));
    }
    return texts.subList(0, texts.size() - 1);
  }
}
