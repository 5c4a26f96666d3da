package io.levee.cli.admin;

import io.levee.cli.console.ProgressBar;
import io.levee.cli.option.DestinationPattern;
import io.levee.cli.option.TimeRange;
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
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TypeConversionException;

/** A picocli mixin with the options that only a selection from an archive has. */
public final class ArchiveSelection {

  @Option(names = "--timeline", paramLabel = "ID", description = ArchiveEnd.TIMELINE_HELP)
  private Optional<String> timeline = Optional.empty();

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
          "In an archive: select what one edit removed or corrected. The edit prints this ID.")
  private long edit = EditMark.NO_LABEL;

  /** Whether the jobs that an edit removed are wanted under the name of their destination. */
  private boolean withJobs;

  static final class LabelConverter implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
      if (!text.matches("[1-9a-f][0-9a-f]{0,14}")) {
        throw new TypeConversionException(
            PlainText.of("'" + text + "' is not an ID that an edit has printed"));
      }
      return Long.parseLong(text, 16);
    }
  }

  /**
   * Returns whether {@code place} is an archive, and refuses the options that do not fit.
   *
   * @param storeOptions those of the command's options that need a store
   */
  public boolean appliesTo(
      StorePlace place, TimeRange times, CommandSpec spec, String... storeOptions) {
    removed |= isOfEdit();
    if (!ArchiveDirectory.holdsArchive(place.path())) {
      if (timeline.isPresent() || removed) {
        throw new ParameterException(
            spec.commandLine(),
            PlainText.of(
                "--edit, --removed and --timeline need an archive, and there is none in "
                    + place.path()
                    + ". Check the path, and that its disk is mounted"));
      }
      times.validate(spec, false);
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
    withJobs = spec.commandLine().getParseResult().hasMatchedOption("--delayed");
    times.validate(spec, true);
    return true;
  }

  /**
   * Reads the selection from the archive in {@code place}, and tells the user what it covers.
   *
   * @param texts addresses, bare names or wildcards; empty for all destinations and log topics
   */
  public Inspection open(
      StorePlace place, List<String> texts, TimeRange times, Supplier<ProgressBar> bars)
      throws IOException {
    List<DestinationPattern> names = texts.stream().map(DestinationPattern::of).toList();
    RestorePoint end = times.until().orElse(RestorePoint.NEWEST);
    MessageQuery query =
        new MessageQuery(
            times.since(),
            timeline.map(end::onTimeline).orElse(end),
            removed,
            address ->
                names.isEmpty()
                    ? !address.startsWith(DestinationPattern.STAGING)
                    : names.stream().anyMatch(name -> matches(name, address)),
            edit);
    SelectedMessages selected = read(place.path(), query, bars);
    for (DestinationPattern name : names) {
      if (selected.addresses().stream().noneMatch(address -> matches(name, address))) {
        selected.close();
        throw new IOException(
            "The archive has no destination or log topic %s in %s. Check the name, the range and the timeline."
                .formatted(name.name(), commits(selected)));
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

  /** The name {@code topic://news} also stands for the broker's log of that topic. */
  private boolean matches(DestinationPattern name, String address) {
    return name.matches(address)
        || (address.equals(MessageQuery.JOBS) && (withJobs || name.name().startsWith(address)))
        || (address.startsWith("log://topic://")
            && name.matches(address.substring("log://".length())));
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
