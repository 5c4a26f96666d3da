package io.levee.cli.browse;

import io.levee.cli.admin.ArchiveSelection;
import io.levee.cli.admin.Inspection;
import io.levee.cli.admin.StorePlace;
import io.levee.cli.console.Exit;
import io.levee.cli.console.HeldOutput;
import io.levee.cli.console.ProgressBar;
import io.levee.cli.console.Subcommand;
import io.levee.cli.message.Bookmark;
import io.levee.cli.message.DelayFilter;
import io.levee.cli.message.FoundMessage;
import io.levee.cli.message.MessageSource;
import io.levee.cli.message.Search;
import io.levee.cli.message.Selection;
import io.levee.cli.message.Sources;
import io.levee.cli.option.SizeConverter;
import io.levee.cli.option.StoreConverter;
import io.levee.store.MessageStore;
import io.levee.store.ProgressListener;
import io.levee.store.StoredMessage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "browse",
    description =
        "Prints messages of a running or stopped store, a backup or an archive. Changes nothing. Without --limit, it prints a page of "
            + BrowseCommand.PAGE
            + ".",
    footer = {
      "",
      "Examples:",
      "  levee browse data/levee orders",
      "  levee browse data/levee ActiveMQ.DLQ --selector \"region = 'eu'\" --json",
      "  levee browse data/levee 'DLQ.>'",
      "  levee browse data/levee orders --contains C-1042 --since 2h",
      "  levee browse data/levee topic://events --subscription app:audit --after 20",
      "  levee browse data/levee reminders --delayed",
      "  levee browse data/levee orders --id 1/42 --save-body order.bin",
      "  levee browse /archive orders --removed --since 2030-01-31T12:00:00Z",
      "",
      "Exit status:",
      "  0  success, even if no message matches",
      "  1  no message has one of the IDs, or one could not be searched",
      "  2  invalid command line or selector",
      "  3  the store or the source could not be read"
    })
public final class BrowseCommand extends Subcommand {

  static final int PAGE = 20;

  /** A longer listing is read from a copy, so that it can wait for a pager. */
  private static final int BRIEF_LIMIT = 500;

  private static final long MAX_SHOWN_BYTES = 1L << 30;

  @Parameters(
      paramLabel = "DIR",
      converter = StoreConverter.class,
      index = "0",
      description = "Broker data directory, store directory, backup or archive.")
  private Path directory;

  @Parameters(paramLabel = "SOURCE", index = "1", description = Sources.HELP)
  private String sourceName;

  @Option(
      names = "--subscription",
      paramLabel = "NAME",
      description = "Only the messages pending for this durable subscription (CLIENT_ID:NAME).")
  private Optional<String> subscription = Optional.empty();

  @Mixin private Selection selection;

  @Mixin private DelayFilter filter;

  @Option(
      names = "--after",
      paramLabel = "POSITION",
      description = "Continue after this position, from the end of the previous page.")
  private String after;

  @Option(
      names = "--max-body",
      paramLabel = "SIZE",
      defaultValue = "2kb",
      converter = SizeConverter.class,
      description = "Truncate each body to this size (default: ${DEFAULT-VALUE}).")
  private long maxBodyBytes;

  @Option(names = "--hex", description = "Print bodies in hex, even if they are text.")
  private boolean hex;

  @Option(
      names = "--save-body",
      paramLabel = "FILE",
      description = "Write the whole body of the one selected message to a new file.")
  private Path bodyFile;

  @Mixin private ArchiveSelection archive;

  private int limit;
  private Optional<String> next = Optional.empty();
  private Sources.Matches matches;

  @Override
  public Integer call() throws IOException {
    limit = selection.limit().orElse(PAGE);
    filter.validate(spec);
    StorePlace place = StorePlace.in(directory, output::warn);
    try (HeldOutput held = new HeldOutput(spec.commandLine());
        Inspection inspection = open(place);
        MessageStore store = inspection.openStore()) {
      inspection.warnings().forEach(output::warn);
      boolean holds = inspection.isRunning() && limit <= BRIEF_LIMIT;
      held.holdIf(holds);
      List<MessageSource> sources = resolve(store);
      if (bodyFile != null) {
        saveBody(sources);
      }
      try (Listing listing =
          new Listing(
              output,
              matches.wildcard() ? matches.name() : sources.getFirst().name(),
              sources,
              inspection,
              holds)) {
        List<Search> searches =
            search(
                sources,
                listing,
                (source, message) ->
                    show(withRemoval(message, inspection), source, sources, listing));
        listing.finish(next);
        return report(searches, sources);
      }
    }
  }

  private int report(List<Search> searches, List<MessageSource> sources) {
    String name = matches.wildcard() ? matches.name() : sources.getFirst().name();
    List<String> problems = new ArrayList<>();
    searches.forEach(search -> problems.addAll(search.warnings()));
    Search.missingInAll(searches)
        .forEach(id -> problems.add("No message " + id + " in " + name + "."));
    problems.forEach(output::warn);
    return problems.isEmpty() ? Exit.DONE : Exit.BAD;
  }

  /** Finding or counting a destination's jobs reads all jobs. */
  private List<MessageSource> resolve(MessageStore store) throws IOException {
    List<MessageSource> sources = new ArrayList<>();
    try (ProgressBar bar = output.progressBar()) {
      bar.progress("Reading " + sourceName, 0, 0);
      matches = Sources.resolve(store, sourceName, subscription, filter.isDelayed());
      for (MessageSource whole : matches.all()) {
        sources.add(filter.narrow(whole).orElse(whole));
        sources.getLast().count(); // remembered for the listing
      }
    }
    selection.validate(spec, matches);
    matches.hint().ifPresent(output::warn);
    return sources;
  }

  private Inspection open(StorePlace place) throws IOException {
    if (archive.appliesTo(
        place, selection.times(), spec, "--subscription", "--delayed", "--retries")) {
      return archive.open(place, List.of(sourceName), selection.times(), output::progressBar);
    }
    return limit <= BRIEF_LIMIT
        ? Inspection.openBriefly(place, output::progressBar)
        : Inspection.open(place, output::progressBar);
  }

  /** Returns whether to continue. */
  private interface Visitor {
    boolean visit(MessageSource source, FoundMessage message) throws IOException;
  }

  /** Searches one source after the other, from the place that {@code --after} names. */
  private List<Search> search(
      List<MessageSource> sources, ProgressListener progress, Visitor visitor) throws IOException {
    int at = after == null || !matches.wildcard() ? -1 : after.lastIndexOf('@');
    String first = at < 0 ? "" : after.substring(0, at);
    Bookmark start = after == null ? Bookmark.START : start(sources.getFirst(), at);
    List<Search> searches = new ArrayList<>();
    AtomicBoolean more = new AtomicBoolean(true);
    for (MessageSource source : sources) {
      int order = at < 0 ? 0 : source.name().compareTo(first);
      Search search = selection.search();
      searches.add(search);
      if (order < 0 || !more.get()) {
        search.stop();
        continue;
      }
      search.forEach(
          selection.partsOf(source),
          order == 0 ? start : Bookmark.START,
          progress,
          message -> {
            more.set(visitor.visit(source, message));
            return more.get();
          });
    }
    return searches;
  }

  /** With a wildcard, the position follows its source's name and the {@code @} {@code at}. */
  private Bookmark start(MessageSource source, int at) {
    String example =
        (matches.wildcard() ? source.name() + "@" : "") + (source.hasGroups() ? "1/42" : "42");
    return Bookmark.parse(after.substring(at + 1))
        .filter(position ->
            matches.wildcard()
                ? at > 0
                : selection.partsOf(source).stream()
                    .anyMatch(part -> position.isGrouped() == part.hasGroups()))
        .orElseThrow(() -> usage("--after needs a position such as " + example));
  }

  /** The times tell a purge from the acknowledgements around it. */
  private static FoundMessage withRemoval(FoundMessage message, Inspection inspection) {
    inspection
        .selection()
        .flatMap(
            selected -> message.stored().map(StoredMessage::position).flatMap(selected::removedAt))
        .ifPresent(time -> message.fields().put("removedAt", time));
    return message;
  }

  private boolean show(
      FoundMessage message, MessageSource source, List<MessageSource> all, Listing listing)
      throws IOException {
    if (matches.wildcard()) {
      message.fields().put("source", source.name());
    }
    listing.add(MessageView.of(message, (int) Math.min(maxBodyBytes, MAX_SHOWN_BYTES), hex));
    if (output.out().checkError()) {
      return false; // the reader of a pipe has gone
    }
    if (listing.count() < limit) {
      return true;
    }
    Bookmark last = message.position();
    if (selection.partsOf(source).stream().anyMatch(part -> !part.after(last).isEmpty())
        || all.stream().skip(all.indexOf(source) + 1L).anyMatch(later -> later.count() > 0)) {
      next = Optional.of((matches.wildcard() ? source.name() + "@" : "") + last);
    }
    return false;
  }

  private void saveBody(List<MessageSource> sources) throws IOException {
    if (Files.exists(bodyFile, LinkOption.NOFOLLOW_LINKS)) {
      throw new IOException(bodyFile + " already exists. Name a new file for --save-body.");
    }
    if (!Files.isDirectory(bodyFile.toAbsolutePath().getParent())) {
      throw new IOException("The directory of " + bodyFile + " does not exist. Create it first.");
    }
    List<FoundMessage> found = new ArrayList<>();
    try (ProgressBar bar = output.progressBar()) {
      search(sources, bar, (_, message) -> found.add(message) && found.size() < Math.min(limit, 2));
    }
    if (found.size() != 1) {
      throw new IOException(
          "--save-body needs one message, but %s selected. Choose one with --id."
              .formatted(found.isEmpty() ? "none is" : "several are"));
    }
    BodyFile.write(found.get(0), bodyFile);
  }
}
