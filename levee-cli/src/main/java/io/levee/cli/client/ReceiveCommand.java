package io.levee.cli.client;

import io.levee.cli.console.Exit;
import io.levee.cli.console.Plural;
import io.levee.cli.console.YesOption;
import io.levee.cli.option.Counts;
import io.levee.cli.option.NameConverter;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.io.IOException;
import java.util.Collections;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.ConnectionFailedException;
import org.apache.activemq.command.ActiveMQDestination;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "receive",
    description = {
      "Consumes messages from a queue or JMS topic and counts them.",
      "The messages are removed without being shown. To see them, use 'levee browse'."
    },
    footer = {
      "",
      "Example:",
      "  levee receive --queue orders --count 10000 --consumers 4 --yes",
      "",
      "Exit status:",
      "  0  --count messages were consumed, or all that there were",
      "  1  fewer than --count arrived, or the broker went away or refused",
      "  2  invalid command line",
      "  3  cancelled, or no broker was reached"
    })
public final class ReceiveCommand extends ClientCommand {

  private static final int PREFETCH = 1000;

  @Option(
      names = "--count",
      converter = Counts.class,
      description = "Number of messages to consume; exits with 1 if fewer arrive (default: all).")
  private Integer count;

  @Option(
      names = "--consumers",
      converter = Counts.class,
      defaultValue = "1",
      description = "Number of concurrent consumers (default: ${DEFAULT-VALUE}).")
  private int consumers;

  @Option(
      names = "--ack",
      defaultValue = "transacted",
      description =
          "Acknowledgement mode: auto, individual, client or transacted"
              + " (default: ${DEFAULT-VALUE}).")
  private AckMode ack;

  @Option(
      names = "--batch",
      converter = Counts.class,
      defaultValue = "100",
      description =
          "Messages per acknowledgement in client and transacted mode"
              + " (default: ${DEFAULT-VALUE}).")
  private int batch;

  @Option(
      names = "--idle",
      paramLabel = "SECONDS",
      converter = Counts.class,
      defaultValue = "2",
      description = "Stop after this many seconds without a message (default: ${DEFAULT-VALUE}).")
  private int idleSeconds;

  @Option(
      names = "--subscription",
      paramLabel = "NAME",
      converter = NameConverter.class,
      description = "Consume the topic through this durable subscription.")
  private String subscription;

  @Mixin private YesOption yes;

  private final AtomicLong wanted = new AtomicLong();

  ReceiveCommand() {
    super("received", "acknowledgement");
  }

  @Override
  public Integer call() throws Exception {
    requireSensible();
    if (!isConfirmed()) {
      output.warn("Cancelled. No message was removed.");
      return Exit.FAILED;
    }
    wanted.set(count == null ? Long.MAX_VALUE : count);
    run(Collections.nCopies(consumers, this::receive), count);
    boolean complete = count == null || confirmed.sum() == count;
    printResult(complete);
    return complete ? Exit.DONE : Exit.BAD;
  }

  private void requireSensible() {
    if (subscription != null && !target.destination().isTopic()) {
      throw usage("--subscription requires --topic, not --queue");
    }
    if (subscription != null && consumers > 1) {
      throw usage("A durable subscription allows one consumer, but --consumers is " + consumers);
    }
  }

  /** A plain subscriber of a topic gets its own copies, and so takes no message from others. */
  private boolean isConfirmed() throws IOException {
    if (target.destination().isTopic()
        && !target.destination().isComposite()
        && subscription == null) {
      return true;
    }
    String plan =
        "This removes %s from %s%s without showing them. 'levee browse' only shows them."
            .formatted(
                count == null
                    ? "all messages, including new arrivals,"
                    : "up to " + Plural.of(count, "message"),
                subscription == null ? "" : "subscription " + subscription + " of ",
                target.destination().getQualifiedName());
    yes.requireAnswerable(plan + " To remove them, pass --yes");
    return yes.confirms(plan);
  }

  private void receive() throws JMSException {
    ActiveMQConnectionFactory connections = target.connections();
    connections.getPrefetchPolicy().setAll(prefetch());
    try (Connection connection = connections.createConnection()) {
      connected = true;
      if (subscription != null) {
        connection.setClientID("levee");
      }
      connection.start();
      try (Session session =
              connection.createSession(ack == AckMode.TRANSACTED, ack.sessionMode());
          MessageConsumer consumer = consumer(session)) {
        receive(session, consumer);
        requireConnected(connection);
      }
    }
  }

  /**
   * A receive also returns nothing on a lost connection, which must not pass for an empty queue.
   */
  private static void requireConnected(Connection connection) throws JMSException {
    if (((ActiveMQConnection) connection).isTransportFailed()) {
      throw new ConnectionFailedException();
    }
  }

  /** Prefetches no more than requested, because surplus messages would count as redelivered. */
  private int prefetch() {
    return count == null ? PREFETCH : Math.max(1, Math.min(PREFETCH, count / consumers));
  }

  private MessageConsumer consumer(Session session) throws JMSException {
    ActiveMQDestination destination = target.destination();
    return subscription == null
        ? session.createConsumer(destination)
        : session.createDurableSubscriber((Topic) destination, subscription);
  }

  private void receive(Session session, MessageConsumer consumer) throws JMSException {
    int unacknowledged = 0;
    Message last = null;
    while (wanted.getAndDecrement() > 0) {
      Message message = consumer.receive(1000L * idleSeconds);
      if (message == null) {
        wanted.incrementAndGet();
        break;
      }
      last = message;
      unacknowledged++;
      if (ack == AckMode.AUTO || ack == AckMode.INDIVIDUAL || unacknowledged == batch) {
        acknowledge(session, message);
        confirmed.add(unacknowledged);
        unacknowledged = 0;
      }
    }
    if (unacknowledged > 0) {
      acknowledge(session, last);
      confirmed.add(unacknowledged);
    }
  }

  private void acknowledge(Session session, Message message) throws JMSException {
    switch (ack) {
      case AUTO -> {
        // The session acknowledges by itself.
      }
      case INDIVIDUAL, CLIENT -> message.acknowledge();
      case TRANSACTED -> session.commit();
    }
  }
}
