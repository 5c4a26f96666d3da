package io.levee.faults.cluster.snapshot;

import io.levee.faults.cluster.Brokers;
import io.levee.faults.harness.Option;
import io.levee.faults.harness.Run;
import io.levee.faults.harness.Workload;
import io.levee.faults.history.Body;
import io.levee.faults.history.Finding;
import io.levee.faults.history.Item;
import io.levee.system.TestBroker;
import io.levee.system.TestCluster;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A queue of numbered messages whose random bodies follow from their numbers. Each call talks to
 * one broker, and fails if that broker does not stay the leader.
 */
public final class Backlog implements Workload {
  public static final Option WAITING =
      Option.count("--waiting", 1_000_000, "messages of 1 KiB in the backlog");

  static final int BODY_BYTES = 1_024;

  private static final String QUEUE = "resting";
  private static final int PER_TRANSACTION = 500;

  private long head;
  private long tail;

  /** Of the Raft log. */
  final long retentionBytes;

  private final Run run;
  private final Brokers brokers;

  /** Fills a single store, and makes it the store of the cluster's first node. */
  public Backlog(Run run, Brokers brokers) throws IOException, InterruptedException, JMSException {
    this.run = run;
    this.brokers = brokers;
    int count = run.options().number(WAITING);
    retentionBytes = count < 1_000_000 ? 4 << 20 : 8 << 20;
    // Without C2, hashing gigabytes for verify takes minutes.
    brokers
        .settings()
        .defaultJvm()
        .adapter("electionTimeoutMillis", 3_000)
        .adapter("raftLogRetention", retentionBytes);
    Path first = Files.createDirectories(brokers.cluster().nodes().get(0).directory());
    Brokers seed = new Brokers(run, Brokers.Shape.SINGLE, run.directory().resolve("seed"));
    try (TestCluster single = seed.settings().defaultJvm().build()) {
      TestBroker broker = single.launch();
      append(broker, count, () -> {});
      broker.terminate();
      Files.move(broker.directory().resolve("store"), first.resolve("store"));
    }
  }

  long size() {
    return tail - head;
  }

  @Override
  public void start() {
    run.print("seeded node a with " + size() + " messages");
  }

  /** Equal replicas and an intact backlog on one of them show that the copies are complete. */
  @Override
  public void finish() throws Exception {
    consume(brokers.active(), size());
  }

  /** Sends {@code count} messages, and calls {@code afterCommit} after each transaction. */
  void append(TestBroker broker, long count, Runnable afterCommit) throws JMSException {
    try (Connection connection = broker.connect("")) {
      Session session = connection.createSession(Session.SESSION_TRANSACTED);
      MessageProducer producer = session.createProducer(session.createQueue(QUEUE));
      for (long sent = 1; sent <= count; sent++) {
        BytesMessage message = session.createBytesMessage();
        message.writeBytes(Body.of(new Item(QUEUE, "p", tail++), BODY_BYTES));
        producer.send(message);
        if (sent % PER_TRANSACTION == 0 || sent == count) {
          session.commit();
          afterCommit.run();
        }
      }
    }
  }

  /** Consumes the oldest {@code count} messages, and checks their order and every byte. */
  void consume(TestBroker broker, long count) throws JMSException {
    try (Connection connection = broker.connect("")) {
      Session session = connection.createSession(Session.SESSION_TRANSACTED);
      MessageConsumer consumer = session.createConsumer(session.createQueue(QUEUE));
      for (long received = 1; received <= count; received++) {
        var message = consumer.receive(Run.LIMIT.toMillis());
        Finding.LOST.unless(
            message != null, "Message " + head + " of the backlog was not dispatched");
        long number = Body.read(message.getBody(byte[].class)).sequence();
        Finding.OUT_OF_ORDER.unless(
            number == head, "Expected message " + head + " of the backlog, got " + number);
        head++;
        if (received % PER_TRANSACTION == 0 || received == count) {
          session.commit();
        }
      }
    }
  }
}
