package io.levee.cli.message;

import io.levee.store.PlainText;
import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The options that narrow a source to what is not available yet. */
public final class DelayFilter {

  @Option(
      names = "--delayed",
      description = "Only the delayed jobs of a queue, or the delayed messages of a log topic.")
  private boolean delayed;

  @Option(names = "--retries", description = "Only the messages of a queue that wait for a retry.")
  private boolean retries;

  /** Refuses both options at once. */
  public void validate(CommandSpec spec) {
    if (delayed && retries) {
      throw new ParameterException(spec.commandLine(), "Specify --delayed or --retries, not both");
    }
  }

  /**
   * The part of {@code source} that the options name; empty without them.
   *
   * @throws IOException if the source cannot have such a part
   */
  public Optional<MessageSource> narrow(MessageSource source) throws IOException {
    if (!delayed && !retries) {
      return Optional.empty();
    }
    Optional<MessageSource> part = delayed ? source.delayed() : source.retries();
    if (part.isEmpty()) {
      String needs = delayed ? "--delayed needs a queue or a log topic" : "--retries needs a queue";
      throw new IOException(
          PlainText.of(needs + ", not " + source.name() + ". Remove the option."));
    }
    return part;
  }
}
