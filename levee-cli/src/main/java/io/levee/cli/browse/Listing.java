package io.levee.cli.browse;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.levee.cli.admin.Inspection;
import io.levee.cli.admin.SnapshotInfo;
import io.levee.cli.console.Output;
import io.levee.cli.console.Plural;
import io.levee.cli.console.ProgressBar;
import io.levee.cli.message.DestinationJobs;
import io.levee.cli.message.MessageSource;
import io.levee.store.PlainText;
import io.levee.store.ProgressListener;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Prints messages as they are found, as text or as one JSON object, with progress in between. */
final class Listing implements ProgressListener, AutoCloseable {

  /** A bar between every two pages would only flicker. */
  private static final int QUIET_REPORTS = 10;

  private final ObjectMapper json = new ObjectMapper();
  private final Output output;
  private final PrintWriter out;
  private final String name;
  private final List<MessageSource> sources;
  private final Optional<SnapshotInfo> snapshot;
  private final boolean archived;
  private final boolean sharesTerminal;
  private ProgressBar bar;
  private int reportsSinceMessage;
  private long count;
  private boolean truncated;

  /** If the output is {@code held}, no message appears before the end. */
  Listing(
      Output output,
      String name,
      List<MessageSource> sources,
      Inspection inspection,
      boolean held) {
    this.output = output;
    this.out = output.out();
    this.name = name;
    this.sources = sources;
    this.snapshot = inspection.snapshot();
    this.sharesTerminal = !held && Output.showsProgressOnTerminal();
    this.archived = inspection.selection().isPresent();
  }

  long count() {
    return count;
  }

  @Override
  public void progress(String phase, long done, long total) {
    if (++reportsSinceMessage >= QUIET_REPORTS) {
      bar = bar == null ? output.progressBar() : bar;
      bar.progress(phase, done, total);
    }
  }

  void add(MessageView message) throws IOException {
    if (sharesTerminal) {
      close();
    }
    if (output.isJson()) {
      out.println(count == 0 ? opening() : ",");
      out.print("  " + toJson(message));
    } else {
      message.print(out);
    }
    count++;
    truncated |= message.hasTruncatedBody();
  }

  /** Ends the output. {@code next} is the position to continue after, if there may be more. */
  void finish(Optional<String> next) throws IOException {
    close();
    if (output.isJson()) {
      out.println(count == 0 ? opening() : "");
      out.println("], \"next\": " + toJson(next.orElse(null)) + "}");
      return;
    }
    if (isWildcard()) {
      sources.forEach(it ->
          out.println(PlainText.of(it.name() + " has " + Plural.of(it.count(), "message") + ".")));
    }
    out.println(
        PlainText.of(
            "%s shown; %s has %s."
                .formatted(
                    Plural.of(count, "message"),
                    archived ? "the archive's selection of " + name : name,
                    Plural.of(sum(Optional::of), "message"))));
    long retries = sum(MessageSource::retries);
    if (retries > 0) {
      out.println(
          "That includes "
              + Plural.of(retries, "waiting retry", "waiting retries")
              + ". To list only retries, add: --retries");
    }
    Optional<DestinationJobs> jobs = sources.getFirst().jobs();
    long delayed =
        sum(MessageSource::delayed) + sum(it -> it.jobs().filter(DestinationJobs::isCheap));
    if (delayed > 0) {
      out.println(
          "It also has "
              + Plural.of(delayed, "delayed message")
              + ". To list delayed ones, add: --delayed");
    }
    if (jobs.isPresent() && !jobs.get().isCheap()) {
      out.println(
          "The broker has "
              + Plural.of(jobs.get().scheduler().count(), "scheduled job")
              + ". To list those for this destination, add: --delayed");
    }
    for (MessageSource source : sources) {
      if (source instanceof DestinationJobs own) {
        own.virtualTopicHint().ifPresent(out::println);
      }
    }
    if (truncated) {
      out.println("For whole bodies, raise --max-body or use --save-body.");
    }
    next.ifPresent(position ->
        out.println(
            "For the next page, add: --after "
                + (isWildcard() ? PlainText.quote(position) : position)));
  }

  private String opening() throws IOException {
    return "{\"source\": "
        + toJson(name)
        + (snapshot.isPresent() ? ", \"snapshot\": " + toJson(snapshot.get()) : "")
        + ", \"messageCount\": "
        + sum(Optional::of)
        + ", \"delayedCount\": "
        + sum(MessageSource::delayed)
        + sources
            .getFirst()
            .jobs()
            .map(jobs -> ", \"jobCount\": " + (jobs.isCheap() ? sum(MessageSource::jobs) : "null"))
            .orElse("")
        + ", \"retryCount\": "
        + sum(MessageSource::retries)
        + (isWildcard() ? ", \"matches\": " + toJson(counts()) : "")
        + ", \"messages\": [";
  }

  private boolean isWildcard() {
    return !name.equals(sources.getFirst().name()) || sources.size() > 1;
  }

  private Map<String, Long> counts() {
    Map<String, Long> counts = new LinkedHashMap<>();
    sources.forEach(source -> counts.put(source.name(), source.count()));
    return counts;
  }

  private long sum(Function<MessageSource, Optional<? extends MessageSource>> part) {
    return sources.stream()
        .mapToLong(it -> part.apply(it).map(MessageSource::count).orElse(0L))
        .sum();
  }

  private String toJson(Object value) throws IOException {
    return PlainText.of(json.writeValueAsString(value));
  }

  /** Removes the progress bar, if there is one. */
  @Override
  public void close() {
    reportsSinceMessage = 0;
    if (bar != null) {
      bar.close();
      bar = null;
    }
  }
}
