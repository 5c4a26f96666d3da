package io.levee.cli.admin;

import io.levee.cli.console.ErrorLine;
import io.levee.cli.option.PointConverter;
import io.levee.leveldb.archive.RestorePoint;
import java.util.function.Consumer;
import picocli.CommandLine.Option;

/** A picocli mixin with the options that name the last commit to read from an archive. */
public final class ArchiveEnd {

  static final String TIMELINE_HELP =
      "In an archive with several timelines: one that 'levee backup --verify' lists.";

  @Option(
      names = "--until",
      paramLabel = "TIME|COMMIT",
      converter = PointConverter.End.class,
      description =
          "In an archive: the last time or commit to include (default: the newest). "
              + PointConverter.HELP)
  private PointConverter.Point until;

  @Option(names = "--timeline", paramLabel = "ID", description = TIMELINE_HELP)
  private String timeline;

  /** Whether one of the options was given. */
  public boolean isGiven() {
    return until != null || timeline != null;
  }

  /** Tells the user how {@code --until} was understood. */
  public void announce(Consumer<String> notes) {
    if (until != null) {
      until.reading().ifPresent(reading -> notes.accept("--until " + reading));
    }
  }

  public RestorePoint point() {
    RestorePoint point = until == null ? RestorePoint.NEWEST : until.value();
    return timeline == null ? point : point.onTimeline(timeline);
  }

  /**
   * The line for a failure to read an archive, with the option that avoids it.
   *
   * @param bounds the command's options that choose commits
   */
  public static String explain(RuntimeException failure, String bounds) {
    String line = ErrorLine.of(failure);
    return line.contains("can be reached is") || line.contains("A base backup starts")
        ? line + " Use " + bounds + " to stay within the commits that can be reached."
        : line;
  }
}
