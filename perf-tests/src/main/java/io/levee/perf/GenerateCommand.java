package io.levee.perf;

import io.levee.perf.sample.SampleStore;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import me.tongfei.progressbar.ProgressBar;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command line of {@link SampleStore}. */
@Command(
    name = "generate",
    mixinStandardHelpOptions = true,
    showDefaultValues = true,
    description = {
      "Writes a broker's store with a backlog of JMS messages.",
      "80%% go to the queues orders.N, 10%% to the topic events (two durable subscriptions) and 10%%"
          + " to ActiveMQ.DLQ. Each has the properties seq and region."
    },
    footer = {"", "Example:", "  levee perf generate /tmp/sample --messages 1000000"})
final class GenerateCommand implements Callable<Integer> {

  @Spec private CommandSpec spec;

  @Parameters(paramLabel = "DIR", description = "Directory for the new store.")
  private Path directory;

  @Option(names = "--messages", description = "Messages in all.", defaultValue = "100000")
  private long messages;

  @Option(names = "--bytes", description = "Body size in bytes.", defaultValue = "1024")
  private int bodyBytes;

  @Option(names = "--queues", description = "Number of queues.", defaultValue = "4")
  private int queues;

  @Option(names = "--jobs", description = "Scheduled messages.", defaultValue = "20")
  private int jobs;

  @Option(names = "--batch", description = "Messages per transaction.", defaultValue = "1000")
  private int batch;

  @Override
  public Integer call() throws Exception {
    if (messages < 0 || bodyBytes < 0 || jobs < 0 || queues < 1 || batch < 1) {
      throw new ParameterException(
          spec.commandLine(),
          "--queues and --batch must be at least 1, and the other numbers at least 0.");
    }
    try (ProgressBar bar = Progress.bar(messages).build()) {
      SampleStore.write(
          directory, new SampleStore.Shape(messages, bodyBytes, queues, jobs, batch), bar::stepTo);
    }
    spec.commandLine().getOut().printf("Wrote %,d messages to %s%n", messages, directory);
    return 0;
  }
}
