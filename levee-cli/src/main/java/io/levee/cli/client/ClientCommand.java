package io.levee.cli.client;

import io.levee.cli.console.PartialFailureException;
import io.levee.cli.console.Plural;
import io.levee.cli.console.ProgressDisplay;
import io.levee.cli.console.Stopwatch;
import io.levee.cli.console.Subcommand;
import jakarta.jms.JMSException;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import picocli.CommandLine.Mixin;

/** What {@code send} and {@code receive} share: their workers, progress line and result. */
abstract class ClientCommand extends Subcommand {

  /**
   * The JSON result.
   *
   * @param messages how many sends or acknowledgements the broker has confirmed
   * @param complete false if the command ends with an error or with fewer messages than requested
   */
  record Report(String destination, long messages, double seconds, boolean complete) {}

  @Mixin Target target;

  final LongAdder confirmed = new LongAdder();
  volatile boolean connected;
  private final String verb;
  private final String request;
  private Stopwatch watch;

  /** Takes the words for the output, such as {@code sent} and {@code send}. */
  ClientCommand(String verb, String request) {
    this.verb = verb;
    this.request = request;
  }

  /**
   * Runs the workers to their end. Once one has connected, a broker's failure is a partial one.
   *
   * @param total how many messages they should process; null if that is unknown
   */
  @SuppressWarnings("try") // the progress display only has to be closed
  final void run(List<ClientThreads.Work> all, Integer total) throws Exception {
    watch = new Stopwatch();
    try (ClientThreads workers = new ClientThreads();
        ProgressDisplay progress = output.narration(() -> progress(total))) {
      all.forEach(workers::start);
      try {
        workers.join();
      } catch (JMSException e) {
        workers.stop();
        throw e;
      }
    } catch (JMSException e) {
      if (!connected) {
        throw e;
      }
      printFailure();
      throw PartialFailureException.of(e, target.url(), done());
    }
  }

  private String progress(Integer total) {
    return total == null
        ? String.format("%,d %s", confirmed.sum(), verb)
        : ProgressDisplay.bar(confirmed.sum(), total)
            + String.format(" %,d of %,d %s", confirmed.sum(), total, verb);
  }

  final String done() {
    return Plural.of(confirmed.sum(), "confirmed " + request);
  }

  final void printResult(boolean complete) {
    output.print(report(complete), out -> out.println(verb + " " + watch.rate(confirmed.sum())));
  }

  /** In the text form, the error line says how much was done. */
  final void printFailure() {
    output.print(report(false), out -> {});
  }

  private Report report(boolean complete) {
    String destination = target.destination().getQualifiedName();
    return new Report(destination, confirmed.sum(), watch.seconds(), complete);
  }
}
