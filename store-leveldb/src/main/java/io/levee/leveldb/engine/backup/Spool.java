package io.levee.leveldb.engine.backup;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;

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
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;

/**
 * The files in a store's directory through which another process reads or edits the open store.
 * They replace a socket: any user who can write the store's files can use them.
 *
 * <pre>
 *   levee.backup        empty; tells the server to look for requests
 *   levee.backup.ID     the request: the pieces that the client has, one name per line.
 *                       An inspection has the line "inspection" instead, and locks the file.
 *                       A session adds the line "session". A {@link CatchUp} has only "catch-up".
 *                       Either side ends the transfer by deleting it.
 *   levee.backup.ID.N   part N of the answer, from 0; the client deletes it when it has read it
 *   levee.backup.ID.call.N   a session's {@linkplain SessionFrame call} that part N answers
 *
 *   part  = frame*
 *   frame = 'B', expected bytes u64 | 'C', name, length u32, piece | 'U', name, length u32
 *         | 'E', pieces u64         | 'F', error code, message
 *         | 'R', disk reserve u64 (only to an inspection)
 *         | 'K', why it failed, in UTF-8, or nothing (the whole answer to a catch-up)
 * </pre>
 *
 * <p>Each file is written under another name and renamed. None is synced or contains a path.
 */
record Spool(Path directory, String id) {

  static final String BELL = "levee.backup";
  static final Pattern REQUEST = Pattern.compile("levee\\.backup\\.([0-9a-f]{16})");

  /** The request for a session. A release without sessions takes it for an inspection. */
  static final String SESSION = Purpose.INSPECTION.word() + "\nsession";

  /** The request for a {@link CatchUp}. A release without it starts to send a backup. */
  static final String CATCH_UP = "catch-up";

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
  static final byte CAUGHT_UP = 'K';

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
