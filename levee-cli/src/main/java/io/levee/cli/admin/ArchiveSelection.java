package io.levee.cli.admin;

import io.levee.cli.console.ProgressBar;
import io.levee.cli.option.PointConverter;
import io.levee.engine.EngineException;
import io.levee.leveldb.archive.RestorePoint;
import io.levee.leveldb.archive.read.CommitRange;
import io.levee.leveldb.archive.select.MessageQuery;
import io.levee.leveldb.archive.select.SelectedMessages;
import io.levee.leveldb.engine.directory.ArchiveDirectory;
import io.levee.leveldb.key.EditMark;
import io.levee.store.PlainText;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TypeConversionException;

/** A picocli mixin with the options that select messages from an archive. */
public final class ArchiveSelection {

  private static final String LOG = "log://";
  private static final String BROKER_LOG = LOG + "topic://";

  /** Holds a second copy of a large transaction's messages until they are published. */
  private static final String STAGING = LOG + "levee-staging://";

  @Option(
      names = "--since",
      paramLabel = "TIME|COMMIT",
      converter = PointConverter.class,
      description = "In an archive: the first time or commit to include (default: the oldest).")
  private PointConverter.Point since;

  @Mixin private ArchiveEnd end;

  @Option(
      names = "--removed",
      description =
          "In an archive: select messages by when they were acknowledged, purged, expired or"
              + " moved away, and not by when they arrived.")
  private boolean removed;

  @Option(
      names = "--edit",
      paramLabel = "ID",
      converter = LabelConverter.class,
      description =
          "In an archive: select what one 'levee purge' or 'levee delete' removed. It prints this ID.")
  private long edit = EditMark.NO_LABEL;

  static final class LabelConverter implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
      if (!text.matches("[1-9a-f][0-9a-f]{0,14}")) {
        throw new TypeConversionException(
            PlainText.of(
                "'" + text + "' is not an ID that 'levee purge' or 'levee delete' has printed"));
      }
      return Long.parseLong(text, 16);
    }
  }

  /**
   * Returns whether {@code place} is an archive, and refuses the options that do not fit.
   *
   * @param storeOptions those of the command's options that need a store
   */
  public boolean appliesTo(StorePlace place, CommandSpec spec, String... storeOptions) {
    removed |= isOfEdit();
    if (!ArchiveDirectory.holdsArchive(place.path())) {
      if (since != null || end.isGiven() || removed) {
        throw new ParameterException(
            spec.commandLine(),
            PlainText.of(
                "--edit, --since, --until, --removed and --timeline need an archive, and there is none in "
                    + place.path()
                    + ". Check the path, and that its disk is mounted"));
      }
      return false;
    }
    for (String option : storeOptions) {
      if (spec.commandLine().getParseResult().hasMatchedOption(option)
          && !(option.equals("--delayed") && isOfEdit())) {
        throw new ParameterException(
            spec.commandLine(),
            option + " needs a store, not an archive. Make one with 'levee restore'");
      }
    }
    if (since != null) {
      since.reading().ifPresent(reading -> place.warnings().accept("--since " + reading));
    }
    end.announce(place.warnings());
    Optional<Instant> first = start().flatMap(RestorePoint::time);
    if (first.isPresent() && end.point().time().filter(first.get()::isAfter).isPresent()) {
      throw new ParameterException(spec.commandLine(), "--since is later than --until");
    }
    return true;
  }

  /**
   * Reads the selection from the archive in {@code place}, and tells the user what it covers.
   *
   * @param names addresses or bare names; empty for all destinations and log topics
   */
  public Inspection open(StorePlace place, List<String> names, Supplier<ProgressBar> bars)
      throws IOException {
    MessageQuery query =
        new MessageQuery(
            start(),
            end.point(),
            removed,
            address ->
                names.isEmpty()
                    ? !address.startsWith(STAGING)
                    : names.stream().anyMatch(name -> matches(name, address)),
            edit);
    SelectedMessages selected = read(place.path(), query, bars);
    for (String name : names) {
      if (selected.addresses().stream().noneMatch(address -> matches(name, address))) {
        selected.close();
        throw new IOException(
            "The archive has no destination or log topic %s in %s. Check the name, the range and the timeline."
                .formatted(name, commits(selected)));
      }
    }
    place
        .warnings()
        .accept(
            "Showing the messages that %s in %s, until %s."
                .formatted(
                    isOfEdit() ? "the edit removed" : removed ? "were removed" : "arrived",
                    commits(selected),
                    selected.range().lastTime()));
    return Inspection.of(place, selected);
  }

  /** Whether {@code --edit} was given. */
  public boolean isOfEdit() {
    return edit != EditMark.NO_LABEL;
  }

  private Optional<RestorePoint> start() {
    return Optional.ofNullable(since).map(PointConverter.Point::value);
  }

  private static String commits(SelectedMessages selected) {
    CommitRange range = selected.range();
    String commits =
        range.firstCommit() > range.lastCommit()
            ? "no commit"
            : range.startsAtBase()
                ? "the commits up to " + range.lastCommit()
                : "commits " + range.firstCommit() + " to " + range.lastCommit();
    return commits + " of timeline " + range.timeline();
  }

  /** The broker's log of {@code topic://news} is also called {@code log://news}. */
  private static boolean matches(String name, String address) {
    return address.equals(name)
        || (address.equals(MessageQuery.JOBS) && name.startsWith(address))
        || address.replaceFirst("^[a-z]+://", "").equals(name)
        || address.equals(
            BROKER_LOG + (name.startsWith(LOG) ? name.substring(LOG.length()) : name));
  }

  private static SelectedMessages read(Path archive, MessageQuery query, Supplier<ProgressBar> bars)
      throws IOException {
    Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
    try (ProgressBar bar = bars.get()) {
      return SelectedMessages.read(archive, query, temporary, bar);
    } catch (EngineException e) {
      String line =
          e.code() == EngineException.Code.DISK_FULL
              ? "The disk of %s is too full for the selection. Narrow the range, or set %s."
                  .formatted(temporary, "LEVEE_JAVA_OPTS=-Djava.io.tmpdir=DIR")
              : ArchiveEnd.explain(e, "--since and --until");
      if (query.edit() != EditMark.NO_LABEL && line.contains("The archive ends before it")) {
        line =
            "The archive does not have the whole edit yet. Start the store if it is stopped, and try again when 'levee stats' shows no lag. If it shows none, name the store's timeline with --timeline to see the cause.";
      }
      IOException explained = new IOException(line);
      explained.addSuppressed(e); // as a cause, it would be printed instead
      throw explained;
    } catch (IOException e) {
      throw new IOException(
          "Cannot read %s into a temporary store in %s: %s. Check both directories."
              .formatted(archive, temporary, e),
          e);
    }
  }
}
