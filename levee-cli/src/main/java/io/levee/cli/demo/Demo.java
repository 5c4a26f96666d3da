package io.levee.cli.demo;

import io.levee.cli.admin.CheckCommand;
import io.levee.cli.admin.StoreFigures;
import io.levee.cli.admin.StorePlace;
import io.levee.cli.client.ClientThreads;
import io.levee.cli.client.GeneratedBody;
import io.levee.cli.client.Target;
import io.levee.cli.console.Output;
import io.levee.cli.console.Plural;
import io.levee.cli.console.ProgressDisplay;
import io.levee.cli.console.Stopwatch;
import io.levee.cli.demo.Ledger.Delivery;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.command.ActiveMQQueue;

/**
 * Sends messages through a broker that is killed meanwhile, and finds out what became of them.
 *
 * <p>The active broker is killed as by {@code kill -9}, while producers wait for confirmations and
 * consumers commit. They carry on once a broker is back. At the end the brokers are stopped, and
 * each store must be empty and intact.
 */
final class Demo {

  /** So long nothing may happen before the demonstration gives up. */
  static final Duration PATIENCE = Duration.ofSeconds(60);

  /** After the last message is acknowledged: what comes now is a duplicate. */
  private static final long QUIET_MILLIS = 1_500;

  /** While messages are missing. */
  private static final long MISSING_MILLIS = 15_000;

  private static final long POLL_MILLIS = 2;

  private final DemoPlan plan;
  private final Path directory;
  private final Brokers brokers;
  private final Ledger ledger;
  private final Output output;
  private final ProgressDisplay progress;
  private final ClientThreads producers = new ClientThreads();
  private final ClientThreads consumers = new ClientThreads();
  private volatile boolean drained;

  Demo(DemoPlan plan, Path directory, Brokers brokers, Output output) {
    this.plan = plan;
    this.directory = directory;
    this.brokers = brokers;
    this.ledger = new Ledger(plan.messages());
    this.output = output;
    this.progress = output.narration(this::progressText);
  }

  private String progressText() {
    return String.format(
        Locale.ROOT,
        "%s %,9d sent %s %,9d received",
        ProgressDisplay.bar(ledger.sentCount(), plan.messages()),
        ledger.sentCount(),
        ProgressDisplay.bar(ledger.acknowledgedCount(), plan.messages()),
        ledger.acknowledgedCount());
  }

  DemoReport run() throws Exception {
    List<String> differences;
    try (progress;
        producers;
        consumers) {
      progress.println(
          String.join(
              ", ",
              Plural.of(plan.messages(), "persistent message")
                  + " of "
                  + Plural.of(plan.sizeBytes(), "byte"),
              Plural.of(plan.producers(), "producer"),
              Plural.of(plan.consumers(), "consumer"),
              Plural.of(plan.kills(), "kill")));
      brokers.start(progress::println);
      work();
      differences = brokers.compareStores(progress::println);
      brokers.stop();
    }
    return report(differences);
  }

  private void work() throws Exception {
    Stopwatch watch = new Stopwatch();
    for (int producer = 0; producer < plan.producers(); producer++) {
      producers.start(new Producer(producer));
    }
    for (int consumer = 0; consumer < plan.consumers(); consumer++) {
      consumers.start(new Consumer());
    }
    for (int kill = 0; kill < plan.kills(); kill++) {
      int sent = plan.killAfter(kill);
      await(() -> ledger.sentCount() >= sent && ledger.acknowledgedCount() > 0);
      killBroker();
    }
    producers.join();
    progress.println("sent " + watch.rate(ledger.sentCount()));
    await(() -> consumedCount() >= plan.messages() || ledger.idleMillis() > MISSING_MILLIS);
    progress.println("received " + watch.rate(consumedCount()));
    await(() -> ledger.idleMillis() > QUIET_MILLIS);
    drained = true;
    consumers.join();
  }

  private void killBroker() throws Exception {
    long sent = ledger.sentCount();
    long acknowledged = ledger.acknowledgedCount();
    String killed = brokers.killActive();
    progress.println(
        String.format(
            Locale.ROOT,
            "%s killed (SIGKILL) after %,d confirmed sends and %,d confirmed acknowledgements",
            killed,
            sent,
            acknowledged));
    brokers.recover(progress::println);
    ledger.resetIdleTime();
  }

  private long consumedCount() {
    return ledger.acknowledgedCount() + ledger.acknowledgedInDoubtCount();
  }

  /** Waits for {@code condition} as long as something goes on and nothing has failed. */
  private void await(BooleanSupplier condition) throws Exception {
    long progressed = -1;
    Stopwatch since = new Stopwatch();
    while (!condition.getAsBoolean()) {
      long now = ledger.sentCount() + ledger.acknowledgedCount();
      if (now != progressed) {
        progressed = now;
        since = new Stopwatch();
      }
      brokers.requireRunning();
      producers.throwFailure();
      consumers.throwFailure();
      if (since.seconds() > PATIENCE.toSeconds()) {
        throw new TimeoutException(
            "No progress for " + PATIENCE.toSeconds() + " s. See the logs in " + directory);
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
  }

  private DemoReport report(List<String> differences) throws Exception {
    List<String> faults = new ArrayList<>(differences);
    long messagesLeft = 0;
    long diskBytes = 0;
    for (Path store : brokers.directories()) {
      StorePlace place = StorePlace.in(store, output::warn);
      StoreFigures figures = StoreFigures.of(place);
      faults.addAll(CheckCommand.faults(place));
      messagesLeft = Math.max(messagesLeft, figures.messageCount());
      diskBytes += figures.diskBytes();
    }
    return new DemoReport(
        ledger.sentCount(),
        consumedCount(),
        ledger.acknowledgedInDoubtCount(),
        ledger.lostCount(),
        ledger.duplicatedCount(),
        faults,
        messagesLeft,
        diskBytes,
        brokers.directories().size());
  }

  /**
   * Sends its share of the messages, each until the broker has confirmed it.
   *
   * <p>It connects over ActiveMQ's {@code failover:} transport, which repeats a send without an
   * answer under the same message id; broker and store recognize it. A send that fails for good is
   * repeated as another message, and the ledger is told that there may be two.
   */
  private final class Producer implements ClientThreads.Work {

    /** The property that carries a message's number. */
    static final String ID = "id";

    private static final int CONNECTIONS = 5;

    private final String url;
    private final int end;
    private int next;
    private boolean unanswered;

    /** Producer number {@code producer} of the plan. */
    Producer(int producer) {
      this.url =
          "failover:("
              + String.join(",", brokers.addresses())
              + ")?initialReconnectDelay=50&maxReconnectDelay=200&timeout="
              + PATIENCE.toMillis();
      this.next = plan.firstOf(producer);
      this.end = plan.firstOf(producer + 1);
    }

    @Override
    public void run() throws JMSException, InterruptedException {
      for (int connection = 1; next < end; connection++) {
        try {
          connectAndSend();
        } catch (JMSException e) {
          if (connection == CONNECTIONS) {
            throw e;
          }
          noteUnanswered();
        }
      }
    }

    private void noteUnanswered() {
      if (unanswered) {
        ledger.sentAgain(next);
        unanswered = false;
      }
    }

    private void connectAndSend() throws JMSException, InterruptedException {
      ActiveMQConnectionFactory connections = Target.confirmed(url);
      try (Connection connection = connections.createConnection();
          Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
          MessageProducer producer = session.createProducer(new ActiveMQQueue(DemoPlan.QUEUE))) {
        producer.setDeliveryMode(DeliveryMode.PERSISTENT);
        while (next < end) {
          waitForConsumers();
          send(session, producer);
        }
      }
    }

    private void send(Session session, MessageProducer producer) throws JMSException {
      BytesMessage message = message(session, next);
      unanswered = true;
      producer.send(message);
      unanswered = false;
      ledger.sent(next);
      next++;
    }

    /** The broker is to be killed while messages are acknowledged, and not after the last send. */
    private void waitForConsumers() throws InterruptedException {
      if (plan.kills() > 0 && ledger.sentCount() >= plan.killAfter(0)) {
        ledger.awaitFirstAcknowledgement();
      }
    }

    private BytesMessage message(Session session, int id) throws JMSException {
      BytesMessage message = session.createBytesMessage();
      message.setIntProperty(ID, id);
      message.writeBytes(GeneratedBody.of(id, plan.sizeBytes()));
      return message;
    }
  }

  /**
   * Receives messages in transactions and tries the next address whenever the broker is gone.
   *
   * <p>Its transport is the plain one, so that a commit without an answer is an error here, and not
   * something that the client sorts out by itself.
   */
  private final class Consumer implements ClientThreads.Work {

    private static final int BATCH = 100;
    private static final long FIRST_OF_BATCH_MILLIS = 500;
    private static final long REST_OF_BATCH_MILLIS = 20;
    private static final long PAUSE_MILLIS = 20;

    private final List<String> addresses = brokers.addresses();

    @Override
    public void run() throws InterruptedException {
      for (int next = 0; !drained; next = (next + 1) % addresses.size()) {
        try {
          connectAndReceive(addresses.get(next));
        } catch (JMSException e) {
          TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        }
      }
    }

    private void connectAndReceive(String address) throws JMSException, InterruptedException {
      ActiveMQConnectionFactory connections = Target.confirmed(address);
      // The client would keep a message to itself that it has seen before; here it has to show.
      connections.setCheckForDuplicates(false);
      try (Connection connection = connections.createConnection();
          Session session = connection.createSession(true, Session.SESSION_TRANSACTED);
          MessageConsumer consumer = session.createConsumer(new ActiveMQQueue(DemoPlan.QUEUE))) {
        connection.start();
        while (!drained) {
          if (leavesBacklog()) {
            commit(session, receiveBatch(consumer));
          } else {
            TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
          }
        }
      }
    }

    private boolean leavesBacklog() {
      long sent = ledger.sentCount();
      return sent >= plan.messages() || sent - ledger.acknowledgedCount() > plan.backlog();
    }

    private List<Delivery> receiveBatch(MessageConsumer consumer) throws JMSException {
      List<Delivery> batch = new ArrayList<>(BATCH);
      long waitMillis = FIRST_OF_BATCH_MILLIS;
      while (batch.size() < BATCH) {
        BytesMessage message = (BytesMessage) consumer.receive(waitMillis);
        if (message == null) {
          break;
        }
        batch.add(ledger.delivered(idOf(message)));
        waitMillis = REST_OF_BATCH_MILLIS;
      }
      return batch;
    }

    private void commit(Session session, List<Delivery> batch) throws JMSException {
      if (batch.isEmpty()) {
        return;
      }
      try {
        session.commit();
      } catch (JMSException e) {
        ledger.inDoubt(batch);
        throw e;
      }
      ledger.acknowledged(batch);
    }

    /** The number of a message that came back as it was sent. */
    private int idOf(BytesMessage message) throws JMSException {
      int id = message.getIntProperty(Producer.ID);
      byte[] body = new byte[(int) message.getBodyLength()];
      message.readBytes(body);
      if (!GeneratedBody.isOf(id, body, plan.sizeBytes())) {
        throw new IllegalStateException(
            "The body of message " + id + " differs from the one sent.");
      }
      return id;
    }
  }
}
