package io.levee.leveldb.engine.session;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.leveldb.engine.directory.FileSystemSupport;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;

/**
 * The files in a store's directory through which another process reads or edits the open store.
 * They replace a socket: any user who can write the store's files can use them.
 *
 * <pre>
 *   levee.backup        empty; tells the server to look for requests
 *   levee.backup.ID     the request for a session, which the client locks. Its lines are the
 *                       {@link #PROTOCOL}, the {@link Purpose}, and the names of the pieces that
 *                       the client has. Either side ends the session by deleting it.
 *   levee.backup.ID.call.N   {@linkplain SessionFrame call} N, from 1
 *   levee.backup.ID.N        part N, which answers call N; part 0 answers the request
 * </pre>
 *
 * <p>Each file is written under another name and renamed. A call or part is deleted by its reader.
 * None is synced or contains a path.
 */
record Spool(Path directory, String id) {

  static final String BELL = "levee.backup";
  static final Pattern REQUEST = Pattern.compile("levee\\.backup\\.([0-9a-f]{16})");

  /** Change it with any {@link SessionFrame} or edit, so that other releases are refused. */
  static final String PROTOCOL = "levee-session 2";

  /** Bounds the server's heap. Pieces beyond it are sent although the client has them. */
  static final int MAX_KNOWN_PIECES = 200_000;

  /** How long one side waits for the next step of the other. */
  static final Duration TIMEOUT = Duration.ofSeconds(60);

  private static final long MIN_PAUSE_NANOS = 100_000;
  private static final long MAX_PAUSE_NANOS = 3_000_000;

  Path request() {
    return directory.resolve(BELL + "." + id);
  }

  Path part(long number) {
    return directory.resolve(BELL + "." + id + "." + number);
  }

  Path call(long number) {
    return directory.resolve(BELL + "." + id + ".call." + number);
  }

  void writePart(long number, byte[] bytes) throws IOException {
    Files.write(unfinished(part(number)), bytes, CREATE_NEW);
    Files.move(unfinished(part(number)), part(number), ATOMIC_MOVE);
  }

  /** Reads up to {@code limit} bytes of a client's file. */
  static byte[] read(Path file, int limit) throws IOException {
    // Opening a pipe would block.
    if (!Files.readAttributes(file, BasicFileAttributes.class, NOFOLLOW_LINKS).isRegularFile()) {
      throw new IOException(file.getFileName() + " is not a regular file");
    }
    try (InputStream in = Files.newInputStream(file, NOFOLLOW_LINKS)) {
      return in.readNBytes(limit);
    }
  }

  /** The error for a client and a store that do not share the {@link #PROTOCOL}. */
  static EngineException otherRelease(Path store) {
    return new EngineException(
        Code.LOCKED,
        ("The process that has %s open runs another release of Levee. Use the levee command of"
                + " that release, or stop that process first.")
            .formatted(store));
  }

  static Path unfinished(Path file) {
    return file.resolveSibling(file.getFileName() + ".new");
  }

  static boolean exists(Path file) {
    return Files.exists(file, NOFOLLOW_LINKS);
  }

  /** Waits a moment for the other side; less early in a wait, when an answer is most likely. */
  void pause(long waitingSinceNanos) throws IOException {
    long waited = System.nanoTime() - waitingSinceNanos;
    LockSupport.parkNanos(Math.min(MAX_PAUSE_NANOS, MIN_PAUSE_NANOS + waited / 4));
    if (Thread.currentThread().isInterrupted()) {
      throw new EngineException(Code.FAILED, "The transfer of the snapshot was interrupted.");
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
