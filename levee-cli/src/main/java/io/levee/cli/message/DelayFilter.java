package io.levee.cli.message;

import io.levee.leveldb.edit.Subject;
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
      description = "Only what is scheduled or delayed for a queue, topic or log topic.")
  private boolean delayed;

  @Option(names = "--retries", description = "Only the messages of a queue that wait for a retry.")
  private boolean retries;

  /** Refuses both options at once. */
  public void validate(CommandSpec spec) {
    if (delayed && retries) {
      throw new ParameterException(spec.commandLine(), "Specify --delayed or --retries, not both");
    }
  }

  /** Whether one of the options was given. */
  public boolean isGiven() {
    return delayed || retries;
  }

  /** Whether {@code --delayed} was given. */
  public boolean isDelayed() {
    return delayed;
  }

  /** Whether {@code message} is in the part of its source that the options name, if any. */
  public boolean includes(FoundMessage message) {
    boolean retry = message.delay().orElse(null) instanceof Subject.Retry;
    boolean job = message.subject().orElse(null) instanceof Subject.Scheduled;
    return retries ? retry : !delayed || job || (message.delay().isPresent() && !retry);
  }

  /** What {@code --delayed} selects. A broker delays through its scheduler, not in the source. */
  public static Optional<MessageSource> delayedOf(MessageSource source) {
    Optional<MessageSource> own = source.delayed();
    return own.filter(part -> part.count() > 0).or(source::jobs).or(() -> own);
  }

  /**
   * The part of {@code source} that the options name; empty without them.
   *
   * @throws IOException if the source cannot have such a part
   */
  public Optional<MessageSource> narrow(MessageSource source) throws IOException {
    if (!isGiven()) {
      return Optional.empty();
    }
    Optional<MessageSource> part = delayed ? delayedOf(source) : source.retries();
    if (part.isEmpty()) {
      String needs =
          delayed
              ? "--delayed needs a queue, a log topic or a scheduler's topic"
              : "--retries needs a queue";
      throw new IOException(
          PlainText.of(needs + ", not " + source.name() + ". Remove the option."));
    }
    return part;
  }
}
