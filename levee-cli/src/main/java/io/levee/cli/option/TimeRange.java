package io.levee.cli.option;

import io.levee.leveldb.archive.RestorePoint;
import io.levee.store.PlainText;
import java.time.Instant;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** A picocli mixin with the first and the last time to include. Only an archive knows commits. */
public final class TimeRange {

  @Option(
      names = "--since",
      paramLabel = "TIME",
      converter = PointConverter.class,
      description = "Only messages that arrived at or after this time, or commit of an archive.")
  private Optional<PointConverter.Point> since = Optional.empty();

  @Option(
      names = "--until",
      paramLabel = "TIME",
      converter = PointConverter.End.class,
      description =
          "Only messages that arrived at or before this time, or commit of an archive. "
              + PointConverter.HELP)
  private Optional<PointConverter.Point> until = Optional.empty();

  private boolean ofArchive;

  /** Refuses a range that does not fit the input, and tells the user how it was understood. */
  public void validate(CommandSpec spec, boolean archive) {
    ofArchive = archive;
    validate(spec, "--since", since);
    validate(spec, "--until", until);
    if (time(since).flatMap(first -> time(until).filter(first::isAfter)).isPresent()) {
      throw new ParameterException(spec.commandLine(), "--since is later than --until");
    }
  }

  private void validate(CommandSpec spec, String option, Optional<PointConverter.Point> point) {
    point
        .flatMap(PointConverter.Point::reading)
        .ifPresent(text -> spec.commandLine().getErr().println(PlainText.of(option + " " + text)));
    if (!ofArchive && point.isPresent() && time(point).isEmpty()) {
      throw new ParameterException(
          spec.commandLine(),
          option
              + " names a commit, and commits need an archive. Give a time, or check the path and"
              + " that its disk is mounted");
    }
  }

  private static Optional<Instant> time(Optional<PointConverter.Point> point) {
    return point.flatMap(it -> it.value().time());
  }

  public Optional<RestorePoint> since() {
    return since.map(PointConverter.Point::value);
  }

  public Optional<RestorePoint> until() {
    return until.map(PointConverter.Point::value);
  }

  /** Whether each message must be tested. An archive is only read within the range. */
  public boolean filters() {
    return !ofArchive && (since.isPresent() || until.isPresent());
  }

  public boolean includes(Instant time) {
    return time(since).filter(time::isBefore).isEmpty()
        && time(until).filter(time::isAfter).isEmpty();
  }
}
