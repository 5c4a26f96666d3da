package io.levee.leveldb.engine.directory;

import io.levee.engine.EngineException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The file that keeps a store closed while it holds part of an import. Only a process that has
 * claimed the marker can open the store, to finish or undo the import.
 */
public final class ImportMarker implements AutoCloseable {

  /** The name of the file in the store directory. */
  public static final String FILE = "IMPORT-INCOMPLETE";

  private static final Set<Path> CLAIMED = ConcurrentHashMap.newKeySet();

  private final Path directory;

  private ImportMarker(Path directory) {
    this.directory = directory;
  }

  /** Lets this process open the store in {@code directory}, marked or not, until {@link #close}. */
  public static ImportMarker claim(Path directory) throws IOException {
    Path real = directory.toRealPath();
    if (!CLAIMED.add(real)) {
      throw new IOException("Another import into " + directory + " is running.");
    }
    return new ImportMarker(real);
  }

  static void requireClaimed(Path directory) {
    if (!CLAIMED.contains(directory)) {
      throw new EngineException(
          EngineException.Code.DIRECTORY,
          ("An import into %s is running or was interrupted. If it was interrupted, run it again,"
                  + " or remove what it wrote with 'levee import --undo %s'.")
              .formatted(directory, directory));
    }
  }

  public boolean isSet() {
    return Files.exists(directory.resolve(FILE));
  }

  /** Creates the file durably. The caller must have the store open. */
  public void set() throws IOException {
    Files.write(directory.resolve(FILE), new byte[0]);
    DurableFiles.sync(directory);
  }

  /** Deletes the file durably. */
  public void clear() throws IOException {
    Files.deleteIfExists(directory.resolve(FILE));
    DurableFiles.sync(directory);
  }

  @Override
  public void close() {
    CLAIMED.remove(directory);
  }
}
