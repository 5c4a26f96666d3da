package io.levee.leveldb.engine.backup;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.leveldb.engine.directory.DirectoryLock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;

/** Checks a directory before a backup or a copy of a store is written into it. */
public final class CopyTarget {

  private CopyTarget() {}

  /** Refuses a file, and a directory with other names than {@code tolerated}. */
  public static void requireEmpty(Path directory, Set<String> tolerated) throws IOException {
    if (!Files.exists(directory)) {
      return;
    }
    if (!Files.isDirectory(directory)) {
      throw new EngineException(Code.DIRECTORY, directory + " is not a directory.");
    }
    for (Path file : Spool.list(directory, "*")) {
      String name = file.getFileName().toString();
      if (!name.equals("lost+found") && !tolerated.contains(name)) {
        throw new EngineException(
            Code.DIRECTORY,
            "%s is not empty: it contains %s. Choose a new or empty directory."
                .formatted(directory, name));
      }
    }
  }

  /** Refuses a place in a store's directory, because a store with foreign files does not open. */
  public static void requireOutsideStores(Path directory) throws IOException {
    for (Path at = firstExisting(directory).toRealPath(); at != null; at = at.getParent()) {
      if (Files.exists(at.resolve("CURRENT"))
          && (Files.exists(at.resolve(DirectoryLock.FILE)) || Files.exists(at.resolve("LOCK")))) {
        throw new EngineException(
            Code.DIRECTORY,
            "%s is inside the store in %s. Choose a directory outside it."
                .formatted(directory, at));
      }
    }
  }

  /** The directory itself if it exists, or else its nearest parent that does. */
  public static Path firstExisting(Path directory) {
    Path existing = directory.toAbsolutePath();
    while (!Files.exists(existing) && existing.getParent() != null) {
      existing = existing.getParent();
    }
    return existing;
  }
}
