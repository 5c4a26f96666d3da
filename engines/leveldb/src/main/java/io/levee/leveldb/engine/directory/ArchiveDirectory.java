package io.levee.leveldb.engine.directory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Recognises an archive by the names of its directories, so that no command writes into one. */
public final class ArchiveDirectory {

  /** The name of a store's directory in an archive. */
  public static final Pattern STORE = Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");

  /** The name of a run's directory in that of its store. */
  public static final Pattern RUN =
      Pattern.compile("([0-9a-f]{8})-(\\d{12,18})-([0-9a-f]{8})-([0-9a-f]{8})");

  private ArchiveDirectory() {}

  /**
   * Whether {@code path} holds an archive. A broker's directory does not count, even if the archive
   * is in it. What cannot be listed is no archive.
   */
  public static boolean holdsArchive(Path path) {
    return named(path, STORE).anyMatch(store -> named(store, RUN).findAny().isPresent())
        && !Files.isDirectory(path.resolve(BrokerLayout.STORE));
  }

  private static Stream<Path> named(Path directory, Pattern pattern) {
    return Stream.ofNullable(directory.toFile().list())
        .flatMap(Stream::of)
        .filter(pattern.asMatchPredicate())
        .map(directory::resolve);
  }

  /** Refuses an archive where a store is needed. */
  static void refuseAsStore(Path path) {
    if (holdsArchive(path)) {
      throw TargetChecks.refusal(
          ("%1$s is an archive, not a store. Run 'levee backup --verify %1$s' to see what it holds,"
                  + " or 'levee restore %1$s NEWDIR' to make a store from it.")
              .formatted(path));
    }
  }

  /** Refuses an archive, and any path inside one, as the target of a command. */
  public static void requireOutside(Path target) throws IOException {
    for (Path at = TargetChecks.resolve(target); at.getParent() != null; at = at.getParent()) {
      if (holdsArchive(at)) {
        throw TargetChecks.refusal(
            "Cannot write to %s: %s is an archive. Choose a path outside it."
                .formatted(target, at));
      }
    }
  }
}
