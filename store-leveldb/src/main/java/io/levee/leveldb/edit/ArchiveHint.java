package io.levee.leveldb.edit;

import io.levee.leveldb.measure.StoreLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file in which a store names its archive for the {@code levee} command. It is only printed, so
 * it is not synced.
 */
public final class ArchiveHint {

  private static final Logger log = LoggerFactory.getLogger(StoreLog.NAME);
  private static final String FILE = "levee.archive-hint";

  private ArchiveHint() {}

  public static void write(Path store, Path archive) {
    String path = archive.toAbsolutePath().toString();
    Path file = store.resolve(FILE);
    try {
      if (!read(store).equals(Optional.of(path))) {
        Files.deleteIfExists(file);
        Files.writeString(file, path, StandardOpenOption.CREATE_NEW);
      }
    } catch (IOException e) {
      log.warn(
          "Cannot write {}, so an edit may not name the archive that undoes it: {}",
          file,
          e.toString());
    }
  }

  /** For a store that has no archive. */
  public static void delete(Path store) {
    try {
      Files.deleteIfExists(store.resolve(FILE));
    } catch (IOException e) {
      log.warn("Cannot delete {}: {}", store.resolve(FILE), e.toString());
    }
  }

  /** Returns the archive's path as the store's last owner saw it. */
  public static Optional<String> read(Path store) {
    Path file = store.resolve(FILE);
    try {
      return Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
          ? Optional.of(Files.readString(file)).filter(path -> !path.isEmpty())
          : Optional.empty();
    } catch (IOException e) {
      log.warn("Cannot read the archive's path from {}: {}", file, e.toString());
      return Optional.empty();
    }
  }
}
