package io.levee.leveldb.archive.files;

import io.levee.leveldb.engine.directory.ArchiveDirectory;
import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.leveldb.key.TimelineRecord.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;

/**
 * The directories of an archive.
 *
 * <pre>
 *   STORE-ID/                              one store, and its temporary files
 *     TIMELINE-FIRST.afresh                empty; the runs before FIRST were given up elsewhere
 *     TIMELINE-FIRST-PREVIOUS_LINK-RUN/    one run: its bases' manifests and its gaps
 *       writer                             names the store that wrote it, for an operator
 *       LAST.retired                       empty; nothing writes the timeline after that commit
 *       base-FIRST/                        the pieces of a base
 *       2026-01-31T12/                     the commit files of an hour, in UTC
 * </pre>
 */
public final class Layout {

  /** Ends the name of a file that is still being written. */
  public static final String TEMPORARY = ".tmp";

  /** The file that names the writer of a run. Earlier releases wrote none. */
  public static final String WRITER = "writer";

  static final String PIECES = "base-";

  private static final int ANSWER_SECONDS = 5;

  private static final DateTimeFormatter HOUR =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH", Locale.ROOT).withZone(ZoneOffset.UTC);

  private Layout() {}

  /** Whether {@code directory} has the directory of a run. */
  public static boolean isArchive(Path directory) throws IOException {
    for (Path store : stores(directory)) {
      if (list(store).stream().anyMatch(run -> parseRun(run).isPresent())) {
        return true;
      }
    }
    return false;
  }

  static List<Path> stores(Path archive) throws IOException {
    return list(archive).stream()
        .filter(store -> ArchiveDirectory.STORE.matcher(store.getFileName().toString()).matches())
        .toList();
  }

  public static Path ofRun(Path store, Run run) {
    return store.resolve(
        String.join(
            "-",
            ArchiveFile.hex(run.timeline()),
            ArchiveFile.number(run.firstCommit()),
            ArchiveFile.hex(run.previousLink()),
            ArchiveFile.hex(run.id())));
  }

  public static Optional<Run> parseRun(Path directory) {
    Matcher name = ArchiveDirectory.RUN.matcher(directory.getFileName().toString());
    return name.matches()
        ? Optional.of(
            new Run(
                HexFormat.fromHexDigits(name.group(1)),
                Long.parseLong(name.group(2)),
                HexFormat.fromHexDigits(name.group(3)),
                HexFormat.fromHexDigits(name.group(4))))
        : Optional.empty();
  }

  /** The mark of a fresh start, which stands in for a run that begins with {@code firstCommit}. */
  public static Path ofFreshStart(Path store, int timeline, long firstCommit) {
    return store.resolve(
        ArchiveFile.hex(timeline) + "-" + ArchiveFile.number(firstCommit) + ".afresh");
  }

  public static Path ofHour(Path run, long timeMillis) {
    return run.resolve(HOUR.format(Instant.ofEpochMilli(timeMillis)));
  }

  public static Path ofPieces(Path run, long firstCommit) {
    return run.resolve(PIECES + ArchiveFile.number(firstCommit));
  }

  /** The sorted entries of a directory; none if it is a file, or retention has just deleted it. */
  public static List<Path> list(Path directory) throws IOException {
    try {
      // Listing a pipe would block.
      return Files.readAttributes(directory, BasicFileAttributes.class).isDirectory()
          ? DurableFiles.list(directory)
          : List.of();
    } catch (NoSuchFileException gone) {
      return List.of();
    }
  }

  /** Runs a short read for a caller that must not hang with the archive's disk. */
  public static <T> T withTimeout(Callable<T> read) throws IOException {
    return withTimeout(ANSWER_SECONDS, read);
  }

  /** The same for a longer read. */
  public static <T> T withTimeout(int seconds, Callable<T> read) throws IOException {
    FutureTask<T> task = new FutureTask<>(read);
    Thread.ofPlatform().daemon().name("levee-archive-search").start(task);
    try {
      return task.get(seconds, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
    } catch (TimeoutException e) {
      throw new IOException("its disk has not responded for " + seconds + " s", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }
}
