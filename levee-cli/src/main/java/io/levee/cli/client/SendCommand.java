package io.levee.cli.client;

import io.levee.cli.console.ErrorLine;
import io.levee.cli.console.Exit;
import io.levee.cli.console.Output;
import io.levee.cli.console.PartialFailureException;
import io.levee.cli.console.Plural;
import io.levee.cli.console.ProgressDisplay;
import io.levee.cli.console.Stopwatch;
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
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.apache.activemq.ActiveMQConnectionFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

@Command(
    name = "send",
    description =
        "Sends test messages, files or lines to a broker and waits for its confirmations.",
    mixinStandardHelpOptions = true,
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
public final class SendCommand implements Callable<Integer> {

  @Mixin private Target target;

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

  @Mixin private Output output;

  @Spec private CommandSpec spec;

  private final LongAdder sent = new LongAdder();
  private volatile boolean connected;

  @Override
  public Integer call() throws Exception {
    requireCompatibleOptions();
    List<BodySource> shares =
        files == null ? generatedShares() : List.of(new FileBodySource(files, lines, binary));
    Stopwatch watch = new Stopwatch();
    try {
      sendAll(shares);
    } catch (JMSException e) {
      if (!connected) {
        throw e;
      }
      output.print(ClientReport.of(target, sent.sum(), watch, false), out -> {});
      throw PartialFailureException.of(e, target.url(), confirmed());
    } catch (IOException e) {
      if (sent.sum() == 0) {
        throw e;
      }
      output.print(ClientReport.of(target, sent.sum(), watch, false), out -> {});
      output.warn("levee send: Stopped after " + confirmed() + ": " + ErrorLine.of(e));
      return Exit.BAD;
    }
    output.print(
        ClientReport.of(target, sent.sum(), watch, true),
        out -> out.println("sent " + watch.rate(sent.sum())));
    return Exit.DONE;
  }

  private void requireCompatibleOptions() {
    List<String> unusable =
        files == null ? List.of("--lines", "--bytes") : List.of("--count", "--size", "--producers");
    for (String option : unusable) {
      if (spec.commandLine().getParseResult().hasMatchedOption(option)) {
        String problem = files == null ? " requires --file" : " cannot be used with --file";
        throw new ParameterException(spec.commandLine(), option + problem);
      }
    }
    if (files != null && Collections.frequency(files, FileBodySource.STANDARD_INPUT) > 1) {
      throw new ParameterException(spec.commandLine(), "Standard input can be read only once");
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

  @SuppressWarnings("try") // the progress display only has to be closed
  private void sendAll(List<BodySource> shares) throws Exception {
    try (ClientThreads workers = new ClientThreads();
        ProgressDisplay progress = output.narration(this::progress)) {
      shares.forEach(bodies -> workers.start(() -> send(bodies)));
      try {
        workers.join();
      } catch (JMSException e) {
        workers.stop();
        throw e;
      }
    }
  }

  private String confirmed() {
    return Plural.of(sent.sum(), "confirmed send");
  }

  private String progress() {
    return files == null
        ? ProgressDisplay.bar(sent.sum(), count)
            + String.format(" %,d of %,d sent", sent.sum(), count)
        : String.format("%,d sent", sent.sum());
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
    sent.add(messages);
  }

  private Connection connect(ActiveMQConnectionFactory connections) throws JMSException {
    Connection connection = connections.createConnection();
    connected = true;
    return connection;
  }
}
