package io.levee.leveldb.engine.directory;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/** Decides where a command may write. The checks only read, and throw {@code DIRECTORY}. */
public final class TargetChecks {

  private TargetChecks() {}

  /** Returns the real path that {@code path} has, or will have once it is created. */
  public static Path resolve(Path path) throws IOException {
    Path absolute = path.toAbsolutePath();
    if (Files.exists(absolute) || absolute.getParent() == null) {
      return absolute.toRealPath();
    }
    // A ".." after a missing directory can lead back to a symbolic link.
    Path resolved = resolve(absolute.getParent()).resolve(absolute.getFileName()).normalize();
    return Files.exists(resolved) ? resolved.toRealPath() : resolved;
  }

  /**
   * Refuses a path in a store's directory, because a store with a foreign file does not open. Also
   * refuses the names that a broker, a cluster node or a backup would delete or misread, and a path
   * in an archive.
   */
  public static void requireOutsideStores(Path target) throws IOException {
    requireArchivable(target);
    ArchiveDirectory.requireOutside(target);
  }

  /** As {@link #requireOutsideStores}, for an archive's own directories. */
  public static void requireArchivable(Path target) throws IOException {
    for (Path at = resolve(target); at.getParent() != null; at = at.getParent()) {
      if (StoreDirectory.holdsStore(at)) {
        throw refusal(
            "%s is inside the store in %s. Choose a path outside it.".formatted(target, at));
      }
      if (isReserved(at)) {
        throw refusal(
            "Cannot write to %s: Levee uses %s for its own files. Choose a path outside %s."
                .formatted(target, at, at.getParent()));
      }
      if (Files.isSymbolicLink(at)) {
        throw refusal(
            "Cannot write to %s: %s is a broken symbolic link. Create what it points to."
                .formatted(target, at));
      }
    }
  }

  private static boolean isReserved(Path path) throws IOException {
    return switch (path.getFileName().toString()) {
      case BrokerLayout.LOCK_FILE,
          BrokerLayout.PARTIAL_STORE,
          BrokerLayout.NODE_FILE,
          BrokerLayout.ROLLED_BACK_FILE ->
          StoreDirectory.holdsStore(path.resolveSibling(BrokerLayout.STORE));
      case "raft", "incoming", "installed" ->
          Files.exists(path.resolveSibling(BrokerLayout.NODE_FILE));
      case "pieces", "backup.new", "backup.manifest" ->
          Files.exists(path.resolveSibling("backup.manifest"))
              || (Files.isDirectory(path.resolveSibling("pieces"))
                  && Files.exists(path.resolveSibling(DirectoryLock.FILE)));
      default -> false;
    };
  }

  /** Refuses a file, and a directory with other entries than {@code tolerated} and lost+found. */
  public static void requireEmpty(Path directory, Set<String> tolerated) throws IOException {
    if (Files.exists(directory) && !Files.isDirectory(directory)) {
      throw refusal("%s is not a directory.".formatted(directory));
    }
    List<String> names =
        entries(directory).stream().filter(name -> !tolerated.contains(name)).toList();
    if (names.contains(StoreDirectory.INCOMPLETE_REPAIR)
        || names.contains(StoreDirectory.INCOMPLETE_COPY)) {
      throw refusal(
          ("%s is not empty: a restore or repair into it is running or was interrupted. If it was"
                  + " interrupted, empty that directory and repeat the command.")
              .formatted(directory));
    }
    if (!names.isEmpty()) {
      throw refusal(
          "%s is not empty: it contains '%s'. Choose a new or empty directory."
              .formatted(directory, names.get(0)));
    }
  }

  /** Returns the sorted names in {@code directory} without lost+found; none if it is missing. */
  public static List<String> entries(Path directory) throws IOException {
    return Files.isDirectory(directory)
        ? DurableFiles.list(directory).stream()
            .map(file -> file.getFileName().toString())
            .filter(name -> !name.equals("lost+found"))
            .toList()
        : List.of();
  }

  /** Refuses a target that a rename cannot create, or could not replace without losing data. */
  static void requireReplaceable(Path target, boolean directory) throws IOException {
    if (target.getParent() == null || !Files.isDirectory(target.getParent())) {
      throw refusal(
          "Cannot write %s: its parent directory does not exist. Create it first."
              .formatted(target));
    }
    if (!Files.exists(target, NOFOLLOW_LINKS)) {
      return;
    }
    if (directory) {
      requireEmpty(target, Set.of());
      if (!DurableFiles.list(target).isEmpty() // lost+found
          || !Files.getFileStore(target).equals(Files.getFileStore(target.getParent()))) {
        throw refusal("%s is a mount point. Name a new directory inside it.".formatted(target));
      }
    } else if (Files.size(target) > 0 || !Files.isRegularFile(target, NOFOLLOW_LINKS)) {
      throw refusal("%s already exists. Delete it, or choose another name.".formatted(target));
    }
  }

  static EngineException refusal(String message) {
    return new EngineException(Code.DIRECTORY, message);
  }
}
