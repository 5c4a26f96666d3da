package io.levee.leveldb.engine.session;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.leveldb.engine.directory.DirectoryLock;
import io.levee.leveldb.engine.directory.FileSystemSupport;
import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The client's side of one {@link Spool} request. Closing it withdraws the request. */
final class SpoolClient implements Closeable {

  private static final long PROBE_NANOS = 1_000_000_000;

  /** A store that is still opening deletes the requests that it finds. */
  private static final int MAX_REQUESTS = 3;

  private final Path directory;
  private final Purpose purpose;
  private final Duration timeout;
  private final String request;
  private final Spool spool;
  private Closeable lock = () -> {};
  private int requests;

  /** {@code known} has the names of the pieces that the store need not send. */
  SpoolClient(Path directory, Purpose purpose, Duration timeout, Set<String> known) {
    this.directory = directory;
    this.purpose = purpose;
    this.timeout = timeout;
    this.request =
        Stream.concat(purpose.requestLines().stream(), known.stream().limit(Spool.MAX_KNOWN_PIECES))
            .collect(Collectors.joining("\n"));
    this.spool =
        new Spool(directory, HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong()));
  }

  Spool spool() {
    return spool;
  }

  /** Sends a call, without waiting for its answer. */
  void call(long number, byte[] call) throws IOException {
    Path unfinished = Spool.unfinished(spool.call(number));
    try {
      write(unfinished, call);
      Files.move(unfinished, spool.call(number), ATOMIC_MOVE);
    } catch (NoSuchFileException e) {
      // The server has dropped this client, which the wait for the answer reports.
    }
  }

  /**
   * Waits for an answer and returns its content, or throws its failure. The wait for answer 0 sends
   * the request.
   *
   * @param mustWithdraw whether the call changes the store. The client then gives up only if it can
   *     still withdraw the call, so that it never reports a failure of a call that runs later.
   */
  DataInputStream answer(long number, boolean mustWithdraw) throws IOException {
    byte[] part = take(number, mustWithdraw);
    DataInputStream in = new DataInputStream(new ByteArrayInputStream(part));
    int kind = in.read();
    if (kind == SessionFrame.FAILURE) {
      Code code = Code.valueOf(in.readUTF());
      String message = in.readUTF();
      throw in.available() > Integer.BYTES
          ? EngineException.unreadableValue(SessionFrame.readBytes(in), message, null)
          : new EngineException(code, message);
    }
    if (number == 0 && kind != SessionFrame.SUCCESS) {
      throw Spool.otherRelease(directory);
    }
    DataInputStream verified = SessionFrame.open(part);
    verified.readByte();
    return verified;
  }

  private byte[] take(long number, boolean mustWithdraw) throws IOException {
    long since = System.nanoTime();
    for (long probed = since; ; spool.pause(since)) {
      boolean requested = Spool.exists(spool.request());
      long now = System.nanoTime();
      boolean probe = now - probed > PROBE_NANOS;
      boolean closed = probe && isClosed();
      // Last, because a server that stops sends the reason first.
      Optional<byte[]> part = readPart(number);
      if (part.isPresent()) {
        Files.deleteIfExists(spool.part(number));
        return part.get();
      }
      probed = probe ? now : probed;
      if (closed || (!requested && number > 0)) {
        throw new EngineException(
            Code.CLOSED,
            ("The process that had %1$s open has ended, restarted or stopped waiting for this"
                    + " %2$s. Run the %2$s again.")
                .formatted(directory, purpose.word()));
      }
      if (now - since > timeout.toNanos()
          && (!mustWithdraw || Files.deleteIfExists(spool.call(number)))) {
        throw new EngineException(
            Code.LOCKED,
            ("The process that has %s open has not answered for %d s. It may be paused; stop it"
                    + " and run the %s again.")
                .formatted(directory, timeout.toSeconds(), purpose.word()));
      }
      if (!requested && requests++ < MAX_REQUESTS) {
        request();
      } else if (probe && number == 0) {
        ring();
      }
    }
  }

  /**
   * Opens without checking first: a server that drops this client can delete a part at any time.
   */
  private Optional<byte[]> readPart(long number) throws IOException {
    try (InputStream in = Files.newInputStream(spool.part(number), NOFOLLOW_LINKS)) {
      return Optional.of(in.readAllBytes());
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  private void request() throws IOException {
    Path unfinished = Spool.unfinished(spool.request());
    write(unfinished, request.getBytes(ISO_8859_1));
    lock.close();
    lock = ClientLock.take(unfinished);
    Files.move(unfinished, spool.request(), ATOMIC_MOVE);
    ring();
  }

  private static void write(Path file, byte[] bytes) throws IOException {
    Files.write(file, bytes, CREATE_NEW);
    // The server may run as another user.
    FileSystemSupport.trySetPermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
  }

  private void ring() throws IOException {
    try {
      Files.createFile(directory.resolve(Spool.BELL));
    } catch (FileAlreadyExistsException e) {
      // Another client has rung, and the server will find both requests.
    }
  }

  private boolean isClosed() throws IOException {
    try {
      DirectoryLock.takeForReading(directory).close();
      return true;
    } catch (EngineException e) {
      if (e.code() != Code.LOCKED) {
        throw e;
      }
      return false;
    }
  }

  /** The error for a file that could not be exchanged or understood. */
  EngineException failure(Exception cause) {
    return new EngineException(
        Code.DIRECTORY,
        cause instanceof AccessDeniedException
            ? ("The store in %s is running, so the %s needs read and write access to that"
                    + " directory. Run it as the store's owner.")
                .formatted(directory, purpose.word())
            : "Cannot exchange files in %s with the process that has the store open: %s"
                .formatted(directory, cause),
        cause);
  }

  /** Another client that was not answered yet rings again. */
  @Override
  public void close() throws IOException {
    lock.close();
    spool.delete();
    Files.deleteIfExists(directory.resolve(Spool.BELL));
  }
}
