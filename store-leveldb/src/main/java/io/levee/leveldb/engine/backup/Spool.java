package io.levee.leveldb.engine.backup;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.leveldb.engine.directory.FileSystemSupport;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The files in a store's directory through which one process sends a snapshot to another. They
 * replace a socket: any user who can write the store's files can back it up.
 *
 * <pre>
 *   levee.backup        empty; tells the server to look for requests
 *   levee.backup.ID     the request: the pieces that the client has, one name per line.
 *                       An inspection has the line "inspection" instead, and locks the file.
 *                       Either side ends the transfer by deleting it.
 *   levee.backup.ID.N   part N of the answer, from 0; the client deletes it when it has read it
 *
 *   part  = frame*
 *   frame = 'B', expected bytes u64 | 'C', name, length u32, piece | 'U', name, length u32
 *         | 'E', pieces u64         | 'F', error code, message
 *         | 'R', disk reserve u64 (only to an inspection)
 * </pre>
 *
 * <p>Each file is written under another name and renamed. None is synced or contains a path.
 */
record Spool(Path directory, String id) {

  static final String BELL = "levee.backup";
  static final Pattern REQUEST = Pattern.compile("levee\\.backup\\.([0-9a-f]{16})");

  /** Bounds the server's heap. Pieces beyond it are sent although the client has them. */
  static final int MAX_KNOWN_PIECES = 200_000;

  /** How long one side waits for the next step of the other. */
  static final Duration TIMEOUT = Duration.ofSeconds(60);

  static final byte RESERVE = 'R';
  static final byte BEGIN = 'B';
  static final byte CHANGED = 'C';
  static final byte UNCHANGED = 'U';
  static final byte END = 'E';
  static final byte FAILURE = 'F';

  private static final long POLL_MILLIS = 3;

  Path request() {
    return directory.resolve(BELL + "." + id);
  }

  Path part(long number) {
    return directory.resolve(BELL + "." + id + "." + number);
  }

  static Path unfinished(Path file) {
    return file.resolveSibling(file.getFileName() + ".new");
  }

  static boolean exists(Path file) {
    return Files.exists(file, NOFOLLOW_LINKS);
  }

  /** Waits a moment for the other side. */
  void pause() throws IOException {
    try {
      Thread.sleep(POLL_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new EngineException(Code.FAILED, "The transfer of the snapshot was interrupted.", e);
    }
    FileSystemSupport.refresh(directory);
  }

  /** Deletes the request first, so that the server stops adding parts. */
  void delete() throws IOException {
    Files.deleteIfExists(request());
    for (Path file : list(directory, BELL + "." + id + ".*")) {
      Files.deleteIfExists(file);
    }
  }

  static List<Path> list(Path directory, String glob) throws IOException {
    List<Path> found = new ArrayList<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, glob)) {
      files.forEach(found::add);
    } catch (DirectoryIteratorException e) {
      throw e.getCause();
    }
    return found;
  }
}
