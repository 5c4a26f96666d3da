package io.levee.cli.client;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.levee.cli.console.ErrorLine;
import io.levee.cli.console.Exit;
import io.levee.cli.console.PartialFailureException;
import io.levee.cli.console.Plural;
import io.levee.cli.console.ProgressBar;
import io.levee.cli.console.Stopwatch;
import io.levee.cli.console.Subcommand;
import io.levee.cli.message.Selection;
import io.levee.cli.option.Counts;
import io.levee.store.PlainText;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.command.ActiveMQMessage;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code levee resend}. */
@Command(
    name = "resend",
    description = {
      "Sends the JMS messages of an export to a running broker, in order and with new message IDs.",
      "The properties levee_original_id and levee_original_timestamp keep the old ID and time."
          + " Nothing is sent unless the whole input is valid."
    },
    footer = {
      "",
      "Examples:",
      "  levee resend lost.jsonl --queue orders",
      "  levee resend lost.jsonl --queue orders --contains C-1042",
      "  levee resend lost.jsonl --queue replay --expired renew",
      "",
      "Exit status:",
      "  0  all messages were sent",
      "  1  the broker went away or refused, and the error says how to continue;",
      "     or a message could not be searched",
      "  2  invalid command line",
      "  3  nothing was sent: no broker, or unreadable or invalid input"
    })
public final class ResendCommand extends Subcommand {

  private static final String LOG = "log://";

  /** What to do with a message whose expiration has passed. */
  enum Expired {
    REFUSE,
    SKIP,
    RENEW
  }

  /**
   * The JSON result.
   *
   * @param messages how many sends the broker has confirmed
   * @param expired how many messages were skipped as expired
   * @param repeated how many were skipped because another line has their ID and content
   * @param nextLine the value for {@code --from-line}; null if the run is complete
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  record Report(
      String destination,
      long messages,
      long expired,
      long repeated,
      double seconds,
      boolean complete,
      Long nextLine) {}

  @Parameters(
      index = "0",
      paramLabel = "FILE",
      description = "What 'levee export' wrote, or - for standard input.")
  private Path file;

  @Mixin private Target target;

  @Mixin private Selection selection;

  @Option(
      names = "--expired",
      paramLabel = "ACTION",
      description =
          "For expired messages: refuse (default), skip, or renew their original time to live.")
  private Expired expired = Expired.REFUSE;

  @Option(names = "--merge", description = "Accept messages that came from several destinations.")
  private boolean merge;

  @Option(
      names = "--keep-repeats",
      description = "Send all messages that share a source, an ID and their content, not just one.")
  private boolean keepRepeats;

  @Option(
      names = "--from-line",
      paramLabel = "N",
      converter = Counts.class,
      description = "Continue an interrupted run at this line of the input.")
  private Integer fromLine;

  @Option(
      names = "--once",
      description =
          "Record the progress in FILE.sent, so that another run sends only the rest. This is the"
              + " default, except for a pipe.")
  private boolean once;

  @Option(names = "--again", description = "Ignore FILE.sent, and do not write it.")
  private boolean again;

  private final Set<String> sources = new HashSet<>();
  private LongPredicate sentBefore = line -> false;
  private LongConsumer sending = line -> {};
  private long firstLine;
  private String source;
  private boolean anyExpired;
  private long total;
  private long skipped;
  private long repeated;

  @Override
  public Integer call() throws IOException, JMSException, PartialFailureException {
    selection.validate(spec);
    firstLine = fromLine == null ? 1 : fromLine;
    if (once && again) {
      throw usage("Specify --once or --again, not both");
    }
    boolean pipe = file.equals(FileBodySource.STANDARD_INPUT) || !Files.isRegularFile(file);
    try (ResendInput input = new ResendInput(file, selection, keepRepeats)) {
      if (again || (pipe && !once)) {
        check(input);
        return connectAndSend(input, line -> {});
      }
      if (pipe) {
        throw usage("--once needs a file, not a pipe");
      }
      // The URL is without its password, which a hash would give away to guessing.
      try (SentLines sent =
          new SentLines(file, target.destination().getQualifiedName(), target.url())) {
        sentBefore = sent::has;
        sending = sent::sending;
        check(input);
        continueAfter(sent, input);
        return connectAndSend(input, line -> sent.record());
      }
    }
  }

  /** Refuses a run that has nothing left to send, or that may repeat a run with another URL. */
  private void continueAfter(SentLines sent, ResendInput input) throws IOException, JMSException {
    boolean continues = sent.hasAnyFrom((int) firstLine);
    if (continues) {
      AtomicLong next = new AtomicLong();
      forEachUnsent(
          input,
          entry -> {
            if (!entry.repeated() && !(expired == Expired.SKIP && entry.isExpired())) {
              next.compareAndSet(0, entry.line());
            }
          });
      if (next.get() == 0) {
        throw new IOException(
            "%s was already sent%s, as %s records. To send every message a second time, add --again."
                .formatted(
                    selection.isRestricted() || selection.limit().isPresent()
                        ? "What the filters choose in " + file
                        : file,
                    firstLine > 1 ? " from line " + firstLine + " on" : "",
                    sent.path));
      }
      firstLine = next.get();
    }
    int last = sent.lastWithAnotherUrl();
    if (fromLine == null && last > 0) {
      throw new IOException(
          ("%s records a run up to line %d with another --url. If that is the same broker, use that"
                  + " URL, or add --from-line %d. If it is another broker, add --from-line 1.")
              .formatted(sent.path, last, last + 1));
    }
    if (continues) {
      output.warn(
          "Continuing at line %d, without the lines that %s records as sent."
              .formatted(firstLine, sent.path));
    }
  }

  private long forEachUnsent(ResendInput input, ResendInput.Visitor visitor)
      throws IOException, JMSException {
    return forEachUnsent(input, line -> {}, visitor);
  }

  private long forEachUnsent(ResendInput input, LongConsumer progress, ResendInput.Visitor visitor)
      throws IOException, JMSException {
    return input.forEach(
        firstLine,
        progress,
        entry -> {
          if (!sentBefore.test(entry.line())) {
            visitor.visit(entry);
          }
        });
  }

  private int connectAndSend(ResendInput input, LongConsumer progress)
      throws JMSException, PartialFailureException {
    ActiveMQConnectionFactory connections = target.connections(AligningConnections::new);
    connections.setAlwaysSyncSend(true); // so that a refused send fails before its commit
    connections.setCopyMessageOnSend(false);
    Connection connection = connections.createConnection();
    try (BatchSender sender =
        new BatchSender(connection, target.destination(), firstLine, progress, this::advise)) {
      return send(input, sender);
    } finally {
      close(connection);
    }
  }

  /** A failure here must not hide how much was sent. */
  private void close(Connection connection) {
    try {
      connection.close();
    } catch (JMSException e) {
      output.warn(Target.withoutPasswords("Cannot close the connection: " + ErrorLine.of(e)));
    }
  }

  private void advise(String advice) {
    output.warn(
        Files.isRegularFile(file)
            ? advice
            : advice + " Give it exactly the same input: a new export can have other lines.");
  }

  private void check(ResendInput input) throws IOException, JMSException {
    try (ProgressBar bar = output.progressBar()) {
      long lastLine =
          forEachUnsent(
              input,
              line -> bar.progress("Checking lines", line, 0),
              entry -> {
                check(entry);
                total++;
              });
      if (lastLine == 0) {
        throw new IOException("The input has no records.");
      }
      if (!input.search().missing().isEmpty()) {
        throw new IOException(
            "The input has no message %s. Check the ID, or leave it out."
                .formatted(String.join(", ", input.search().missing())));
      }
      // A run that is interrupted after its last commit names the line after the last one.
      if (firstLine > lastLine + 1) {
        throw new IOException(
            ("--from-line %d is past the last record, which is on line %d. Use the input of the"
                    + " interrupted run, and the line that it printed.")
                .formatted(firstLine, lastLine));
      }
      if (anyExpired && expired == Expired.REFUSE) { // only now are the chosen copies known
        forEachUnsent(
            input,
            entry -> {
              requireUnexpired(entry);
              bar.progress("Checking expirations", entry.line(), lastLine);
            });
      }
    }
    input.search().warnings().forEach(output::warn);
    if (input.foreign() > 0) {
      output.warn(
          "Skipped %s, such as jobs, that only 'levee import' takes."
              .formatted(Plural.of(input.foreign(), "record")));
    }
  }

  private void check(ResendInput.Entry entry) throws IOException {
    source = source == null ? entry.source() : source;
    if (sources.add(entry.source())) {
      for (String topic : sources) {
        if (sources.contains(LOG + topic)) {
          throw new IOException(
              "The input has the messages of %s twice, once from its log. Export with --destination %s."
                  .formatted(topic, topic.replaceFirst("^topic://", LOG)));
        }
      }
    }
    if (!merge && !source.equals(entry.source())) {
      throw new IOException(
          ("The input has messages of %s and, on line %d, of %s. Export one with --destination, or"
                  + " add --merge to send them all to one place.")
              .formatted(source, entry.line(), entry.source()));
    }
    anyExpired |= entry.isExpired();
  }

  private void requireUnexpired(ResendInput.Entry entry) throws IOException {
    long expiration = entry.message().headers().getExpiration();
    if (expired == Expired.REFUSE && !entry.repeated() && entry.isExpired()) {
      throw new IOException(
          "The message on line %d expired at %s. Add --expired skip or --expired renew."
              .formatted(entry.line(), Instant.ofEpochMilli(expiration)));
    }
  }

  private int send(ResendInput input, BatchSender sender) throws PartialFailureException {
    Stopwatch watch = new Stopwatch();
    try (ProgressBar bar = output.progressBar()) {
      forEachUnsent(
          input,
          entry -> {
            if (expired == Expired.SKIP && entry.isExpired()) {
              skipped++;
            } else if (entry.repeated()) {
              repeated++;
            } else {
              send(entry, sender);
            }
            bar.progress("Sending", sender.confirmed() + skipped + repeated, total);
          });
      sender.commit();
    } catch (JMSException | IOException | RuntimeException | OutOfMemoryError e) {
      output.print(report(sender, watch, false), out -> {});
      advise(sender.advice());
      String done = Plural.of(sender.confirmed(), "confirmed send");
      throw e instanceof JMSException refusal
          ? PartialFailureException.of(refusal, target.url(), done)
          : PartialFailureException.of(e, done);
    }
    if (skipped > 0) {
      output.warn("Skipped " + Plural.of(skipped, "expired message") + ".");
    }
    if (repeated > 0) {
      output.warn(
          "Skipped "
              + Plural.of(repeated, "message")
              + " with the ID and content of another line.");
    }
    Report report = report(sender, watch, true);
    String summary =
        "Resent " + Plural.of(report.messages(), "message") + " to " + report.destination() + ".";
    output.print(report, out -> out.println(PlainText.of(summary)));
    return input.search().undecided().isEmpty() ? Exit.DONE : Exit.BAD;
  }

  /** A message that has not expired keeps its expiration. Any other is refused or renewed. */
  private void send(ResendInput.Entry entry, BatchSender sender) throws IOException, JMSException {
    ActiveMQMessage headers = entry.message().headers();
    long expiration = headers.getExpiration();
    requireUnexpired(entry);
    sending.accept(entry.line());
    // Back in its own queue, a dead letter or a parked message can still be retried.
    if (!target.destination().isQueue()
        || !entry.source().equals(target.destination().getQualifiedName())) {
      headers.setOriginalDestination(null);
    }
    if (!entry.isExpired()) {
      long left = expiration <= 0 ? 0 : expiration - entry.readAt();
      sender.send(entry.line(), entry.message().join(), left);
    } else {
      // Without a timestamp the time to live is unknown, and the message gets none.
      long original = headers.getTimestamp() > 0 ? expiration - headers.getTimestamp() : 0;
      sender.send(entry.line(), entry.message().join(), Math.max(0, original));
    }
  }

  private Report report(BatchSender sender, Stopwatch watch, boolean complete) {
    return new Report(
        target.destination().getQualifiedName(),
        sender.confirmed(),
        skipped,
        repeated,
        watch.seconds(),
        complete,
        complete ? null : sender.nextLine());
  }
}
