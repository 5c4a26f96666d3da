package io.levee.cli.message;

import io.levee.cli.option.Counts;
import io.levee.cli.option.TimeRange;
import io.levee.store.ProgressListener;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/**
 * The filters of every command that chooses messages. A message must pass all that are given, as
 * {@link Search} decides.
 */
public final class Selection {

  /** For an error that asks for a filter, or refuses one. */
  public static final String FILTERS = "--id, --selector, --contains, --since or --until";

  @Option(
      names = "--id",
      paramLabel = "ID",
      description = "A message ID, job ID or position, as 'levee browse' prints it. Repeatable.")
  private List<String> ids = new ArrayList<>();

  @Option(
      names = "--selector",
      paramLabel = "SELECTOR",
      converter = Selector.Converter.class,
      description = "A JMS message selector.")
  private Optional<Selector> selector = Optional.empty();

  @Option(
      names = "--contains",
      paramLabel = "TEXT",
      converter = BodySearch.Converter.class,
      description =
          "Only messages whose body has this text, in the same case. If repeated, all the texts.")
  private List<String> texts = new ArrayList<>();

  @Mixin private TimeRange times = new TimeRange();

  @Option(
      names = "--limit",
      paramLabel = "N",
      converter = Counts.class,
      description = "Stop after this many messages.")
  private Optional<Integer> limit = Optional.empty();

  /** Whether a filter was given. A limit is none. */
  public boolean isRestricted() {
    return !ids.isEmpty() || selector.isPresent() || !texts.isEmpty() || times.filters();
  }

  public Optional<Integer> limit() {
    return limit;
  }

  public TimeRange times() {
    return times;
  }

  /** For a command that reads no archive. */
  public void validate(CommandSpec spec) {
    times.validate(spec, false);
  }

  /** For a command that also has {@code --all}: requires either that or a filter. */
  public void validate(CommandSpec spec, boolean all) {
    validate(spec);
    if (all == isRestricted()) {
      throw new ParameterException(
          spec.commandLine(), "Specify one of --all and a filter (" + FILTERS + ")");
    }
  }

  /** Refuses a position for a wildcard, because each source has a message of its own there. */
  public void validate(CommandSpec spec, Sources.Matches sources) {
    if (sources.wildcard() && ids.stream().anyMatch(id -> Bookmark.parse(id).isPresent())) {
      throw new ParameterException(
          spec.commandLine(),
          "A position needs one source, not a wildcard. Name the source, or give --id a message ID");
    }
  }

  /** What to search: {@code source}, and for IDs also its delayed jobs or messages. */
  public List<MessageSource> partsOf(MessageSource source) {
    return Stream.concat(Stream.of(source), source.delayed().filter(any -> !ids.isEmpty()).stream())
        .toList();
  }

  /** Starts one pass over messages. */
  public Search search() {
    return new Search(ids, times, selector, texts);
  }

  /**
   * How many messages of a part that was not searched would have been chosen. IDs name messages
   * that were found elsewhere.
   */
  public long countIn(MessageSource part, ProgressListener progress) throws IOException {
    if (!ids.isEmpty() || !isRestricted()) {
      return ids.isEmpty() ? part.count() : 0;
    }
    long[] count = {0};
    search().forEach(List.of(part), Bookmark.START, progress, message -> ++count[0] > 0);
    return count[0];
  }
}
