package io.levee.cli.client;

import io.levee.cli.console.ErrorLine;
import io.levee.cli.console.Exit;
import io.levee.cli.option.BodySizes;
import io.levee.cli.option.Counts;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.activemq.ActiveMQConnectionFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "send",
    description =
        "Sends test messages, files or lines to a broker and waits for its confirmations.",
    footer = {
      "",
      "Examples:",
      "  levee send --queue orders --count 10000 --size 4kb",
      "  levee send --queue orders --file order.json",
      "  levee send --queue orders --file - --lines < orders.jsonl",
      "",
      "Exit status:",
      "  0  all messages were sent",
      "  1  the broker went away or refused, or the input turned out invalid;",
      "     the error says how many sends were confirmed",
      "  2  invalid command line",
      "  3  nothing was sent: no broker, or unreadable or invalid input"
    })
public final class SendCommand extends ClientCommand {

  @Option(
      names = "--count",
      converter = Counts.class,
      defaultValue = "1000",
      description = "Total number of messages (default: ${DEFAULT-VALUE}).")
  private int count;

  @Option(
      names = "--size",
      converter = BodySizes.class,
      defaultValue = "1kb",
      description = "Body size of each message (default: ${DEFAULT-VALUE}).")
  private int size;

  @Option(
      names = "--producers",
      converter = Counts.class,
      defaultValue = "1",
      description = "Number of concurrent producers (default: ${DEFAULT-VALUE}).")
  private int producers;

  @Option(
      names = "--transacted",
      paramLabel = "N",
      converter = Counts.class,
      description = "Send in transactions of N messages.")
  private Integer transacted;

  @Option(
      names = "--non-persistent",
      description = "Send non-persistent messages, which a broker restart discards.")
  private boolean nonPersistent;

  @Option(
      names = "--file",
      paramLabel = "FILE",
      arity = "1..*",
      description =
          "Send each file as one UTF-8 text message, instead of test messages."
              + " '-' is standard input.")
  private List<Path> files;

  @Option(names = "--lines", description = "With --file, send each line as one message.")
  private boolean lines;

  @Option(names = "--bytes", description = "With --file, send bytes messages instead of text.")
  private boolean binary;

  SendCommand() {
    super("sent", "send");
  }

  @Override
  public Integer call() throws Exception {
    requireCompatibleOptions();
    List<BodySource> shares =
        files == null ? generatedShares() : List.of(new FileBodySource(files, lines, binary));
    try {
      run(
          shares.stream().<ClientThreads.Work>map(bodies -> () -> send(bodies)).toList(),
          files == null ? count : null);
    } catch (IOException e) {
      if (confirmed.sum() == 0) {
        throw e;
      }
      printFailure();
      output.warn("levee send: Stopped after " + done() + ": " + ErrorLine.of(e));
      return Exit.BAD;
    }
    printResult(true);
    return Exit.DONE;
  }

  private void requireCompatibleOptions() {
    List<String> unusable =
        files == null ? List.of("--lines", "--bytes") : List.of("--count", "--size", "--producers");
    for (String option : unusable) {
      if (isGiven(option)) {
        String problem = files == null ? " requires --file" : " cannot be used with --file";
        throw usage(option + problem);
      }
    }
    if (files != null && Collections.frequency(files, FileBodySource.STANDARD_INPUT) > 1) {
      throw usage("Standard input can be read only once");
    }
  }

  private List<BodySource> generatedShares() {
    return IntStream.range(0, producers)
        .mapToObj(producer ->
            BodySource.generated(firstMessage(producer), firstMessage(producer + 1), size))
        .toList();
  }

  /** The number of a producer's first message. */
  private int firstMessage(int producer) {
    return (int) ((long) count * producer / producers);
  }

  private void send(BodySource bodies) throws IOException, JMSException {
    ActiveMQConnectionFactory connections = target.connections();
    try (bodies;
        Connection connection = connect(connections);
        Session session =
            transacted == null
                ? connection.createSession(false, Session.AUTO_ACKNOWLEDGE)
                : connection.createSession(true, Session.SESSION_TRANSACTED);
        MessageProducer producer = session.createProducer(target.destination())) {
      producer.setDeliveryMode(
          nonPersistent ? DeliveryMode.NON_PERSISTENT : DeliveryMode.PERSISTENT);
      int unconfirmed = 0;
      for (Optional<Message> next = bodies.next(session);
          next.isPresent();
          next = bodies.next(session)) {
        producer.send(next.get());
        unconfirmed++;
        if (transacted == null || unconfirmed == transacted) {
          confirm(session, unconfirmed);
          unconfirmed = 0;
        }
      }
      if (unconfirmed > 0) {
        confirm(session, unconfirmed);
      }
    }
  }

  private void confirm(Session session, int messages) throws JMSException {
    if (transacted != null) {
      session.commit();
    }
    confirmed.add(messages);
  }

  private Connection connect(ActiveMQConnectionFactory connections) throws JMSException {
    Connection connection = connections.createConnection();
    connected = true;
    return connection;
  }
}
