package io.levee.leveldb.engine.index;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.leveldb.engine.directory.UninterruptibleIo;
import io.levee.leveldb.engine.index.format.WalScan;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;

/**
 * The file {@value #FILE}, written as the last step of a clean close. It records the lengths of the
 * manifest and the logs. Only this detects a file that was truncated between two records, which
 * looks intact to LevelDB and to {@link WalScan}.
 *
 * <p>The marker is durably deleted before LevelDB may write again, so there is none after a crash.
 * It is valid only while {@code CURRENT} names the same manifest. LevelDB starts a new manifest at
 * every open, so the marker is ignored after another program has opened the files.
 *
 * <p>{@link CloseMarkerContents} describes the format.
 */
public final class CloseMarker {

  public static final String FILE = "levee.closed";

  private static final String UNFINISHED_FILE = "levee.closed.new";

  private final Path directory;
  private final Optional<CloseMarkerContents> note;
  private final Optional<String> distrust;

  private CloseMarker(
      Path directory, Optional<CloseMarkerContents> note, Optional<String> distrust) {
    this.directory = directory;
    this.note = note;
    this.distrust = distrust;
  }

  /** Reads the marker in {@code directory}, which need not exist. */
  static CloseMarker read(Path directory) throws IOException {
    Path file = directory.resolve(FILE);
    if (!Files.exists(file)) {
      return new CloseMarker(directory, Optional.empty(), Optional.empty());
    }
    Optional<CloseMarkerContents> note = parse(file);
    if (note.isEmpty()) {
      return distrusted(directory, file + " is damaged");
    }
    String current = CloseMarkerContents.current(directory);
    if (!current.isEmpty() && !current.equals(note.get().manifest())) {
      return distrusted(
          directory,
          file + " refers to " + note.get().manifest() + ", but CURRENT names " + current);
    }
    return new CloseMarker(directory, note, Optional.empty());
  }

  private static Optional<CloseMarkerContents> parse(Path file) {
    try {
      return CloseMarkerContents.parse(Files.readAllBytes(file));
    } catch (IOException e) {
      return Optional.empty(); // an unreadable marker is no reason to refuse the store
    }
  }

  private static CloseMarker distrusted(Path directory, String why) {
    return new CloseMarker(directory, Optional.empty(), Optional.of(why));
  }

  /** Why the marker is ignored; empty if it is valid or there is none. */
  Optional<String> distrust() {
    return distrust;
  }

  /** Whether the store was closed cleanly and has not been opened since. */
  boolean isValid() {
    return note.isPresent();
  }

  /** Refuses to create a store where a closed one has lost all its data files. */
  void requireNone() {
    if (note.isPresent()) {
      throw new EngineException(
          Code.CORRUPT,
          directory.resolve(FILE)
              + " says that a store was closed here, but CURRENT and its data files are"
              + " missing; delete that marker only if you want an empty store");
    }
  }

  /**
   * Refuses logs and values that are missing, and files that are shorter than they were when the
   * store was closed. A manifest that is missing is left to {@code Manifest}, which needs no marker
   * for it.
   */
  void requireLengths() throws IOException {
    for (Map.Entry<String, Long> file : lengths().entrySet()) {
      if (file.getValue() == 0) {
        continue; // some tools do not copy empty files
      }
      Path path = directory.resolve(file.getKey());
      if (Files.exists(path)) {
        requireLength(path, file.getValue());
      } else if (file.getKey().endsWith(".values")) {
        throw damaged(
            path, " is missing; it had " + file.getValue() + " bytes when the store was closed");
      } else if (!file.getKey().equals(note.get().manifest())) {
        throw new EngineException(
            Code.CORRUPT,
            path
                + " is missing; it had "
                + file.getValue()
                + " bytes when the store was closed; put it back if you can");
      }
    }
  }

  private void requireLength(Path path, long expected) throws IOException {
    long found = Files.size(path);
    if (found < expected) {
      throw damaged(
          path,
          " has "
              + found
              + " bytes instead of the "
              + expected
              + " that it had when the store was closed");
    }
  }

  /** Throws {@code CORRUPT} for a torn log tail, which a closed store cannot have. */
  void requireWhole(WalScan.Result found) {
    if (note.isPresent() && found.droppedTailBytes() > 0) {
      throw damaged(
          directory.resolve(note.get().newest()),
          " cannot be read in its last "
              + found.droppedTailBytes()
              + " bytes, and was intact when the store was closed");
    }
  }

  private Map<String, Long> lengths() {
    return note.map(CloseMarkerContents::lengths).orElse(Collections.emptySortedMap());
  }

  private EngineException damaged(Path path, String what) {
    return new EngineException(Code.CORRUPT, path + what);
  }

  /** Durably deletes the marker, if there is one. */
  static void delete(Path directory) throws IOException {
    Files.deleteIfExists(directory.resolve(UNFINISHED_FILE));
    if (Files.deleteIfExists(directory.resolve(FILE))) {
      DurableFiles.sync(directory);
    }
  }

  /**
   * Records the lengths of the files in {@code directory}, which LevelDB has released. The files
   * are synced first, so that a power cut cannot leave them shorter than recorded. If that fails,
   * the close still succeeds, and the next open treats the store as crashed.
   *
   * @return whether the marker was written
   */
  static boolean writeIfPossible(Path directory) {
    try {
      return UninterruptibleIo.call(() -> write(directory));
    } catch (IOException | UncheckedIOException | EngineException e) {
      return false;
    }
  }

  private static boolean write(Path directory) throws IOException {
    Path unfinished = directory.resolve(UNFINISHED_FILE);
    byte[] note = CloseMarkerContents.of(directory).toBytes();
    try {
      Files.write(unfinished, note);
      DurableFiles.sync(unfinished);
      Files.move(unfinished, directory.resolve(FILE), ATOMIC_MOVE);
      DurableFiles.sync(directory);
      return true;
    } catch (IOException e) {
      Files.deleteIfExists(unfinished); // a full disk, perhaps
      throw e;
    }
  }
}
