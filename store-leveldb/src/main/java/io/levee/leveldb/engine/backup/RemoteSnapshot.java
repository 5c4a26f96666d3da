package io.levee.leveldb.engine.backup;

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

/** A snapshot of a store that another process has open, received through a {@link Spool}. */
public final class RemoteSnapshot implements Snapshot {

  private static final long PROBE_NANOS = 1_000_000_000;

  /** A store that is still opening deletes the requests that it finds. */
  private static final int MAX_REQUESTS = 3;

  private final Path directory;
  private final Purpose purpose;
  private final Duration timeout;
  private final Spool spool;
  private Closeable lock = () -> {};
  private int requests;
  private long pieces;

  /** For one {@link #read} of the store in {@code directory}. */
  public RemoteSnapshot(Path directory) {
    this(directory, Purpose.BACKUP, Spool.TIMEOUT);
  }

  RemoteSnapshot(Path directory, Purpose purpose, Duration timeout) {
    this.purpose = purpose;
    this.directory = directory;
    this.timeout = timeout;
    this.spool =
        new Spool(directory, HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong()));
  }

  @Override
  @SuppressWarnings("try") // only closed
  public void read(Set<String> known, Receiver receiver) {
    try (Closeable files = this::withdraw) {
      boolean ended = false;
      for (long number = 0; !ended; number++) {
        byte[] bytes = await(number, known);
        Files.deleteIfExists(spool.part(number));
        ended = receive(new DataInputStream(new ByteArrayInputStream(bytes)), receiver);
      }
    } catch (AccessDeniedException e) {
      throw new EngineException(
          Code.DIRECTORY,
          ("The store in %s is running, so the %s needs read and write access to that directory."
                  + " Run it as the store's owner.")
              .formatted(directory, purpose.word()),
          e);
    } catch (IOException | IllegalArgumentException e) {
      throw new EngineException(
          Code.DIRECTORY,
          "Cannot exchange files in %s with the process that has the store open: %s"
              .formatted(directory, e),
          e);
    }
  }

  private byte[] await(long number, Set<String> known) throws IOException {
    long since = System.nanoTime();
    for (long probed = since; ; spool.pause()) {
      boolean requested = Spool.exists(spool.request());
      long now = System.nanoTime();
      boolean probe = now - probed > PROBE_NANOS;
      boolean closed = probe && isClosed();
      // Last, because a server that stops sends the reason first.
      Optional<byte[]> part = readPart(number);
      if (part.isPresent()) {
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
      if (now - since > timeout.toNanos()) {
        throw new EngineException(
            Code.LOCKED,
            ("The process that has %s open has not answered for %d s. It may be paused, or run a"
                    + " release without online backup; stop it and run the %s again.")
                .formatted(directory, timeout.toSeconds(), purpose.word()));
      }
      if (!requested && requests++ < MAX_REQUESTS) {
        request(known);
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

  private void request(Set<String> known) throws IOException {
    Path unfinished = Spool.unfinished(spool.request());
    String names = known.stream().limit(Spool.MAX_KNOWN_PIECES).collect(Collectors.joining("\n"));
    Files.writeString(
        unfinished, purpose == Purpose.INSPECTION ? purpose.word() : names, ISO_8859_1, CREATE_NEW);
    // The server may run as another user.
    FileSystemSupport.trySetPermissions(unfinished, PosixFilePermissions.fromString("rw-r--r--"));
    if (purpose == Purpose.INSPECTION) {
      lock.close();
      lock = ClientLock.take(unfinished);
    }
    Files.move(unfinished, spool.request(), ATOMIC_MOVE);
    ring();
  }

  private void ring() throws IOException {
    try {
      Files.createFile(directory.resolve(Spool.BELL));
    } catch (FileAlreadyExistsException e) {
      // Another client has rung, and the server will find both requests.
    }
  }

  /** Another client that was not answered yet rings again. */
  private void withdraw() throws IOException {
    lock.close();
    spool.delete();
    Files.deleteIfExists(directory.resolve(Spool.BELL));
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

  /** Returns whether this part was the last. */
  private boolean receive(DataInputStream in, Receiver receiver) throws IOException {
    while (in.available() > 0) {
      switch (in.readByte()) {
        case Spool.RESERVE -> receiver.reserve(in.readLong());
        case Spool.BEGIN -> receiver.begin(in.readLong());
        case Spool.UNCHANGED -> receiver.unchanged(readId(in));
        case Spool.CHANGED -> {
          PieceId id = readId(in);
          ContentAddressedPiece piece =
              new ContentAddressedPiece(id.name(), in.readNBytes(id.length()));
          require(piece.isIntact());
          receiver.changed(piece);
        }
        case Spool.END -> {
          require(in.readLong() == pieces);
          return true;
        }
        case Spool.FAILURE -> throw new EngineException(Code.valueOf(in.readUTF()), in.readUTF());
        default -> require(false);
      }
    }
    return false;
  }

  private PieceId readId(DataInputStream in) throws IOException {
    PieceId id = new PieceId(in.readUTF(), in.readInt());
    require(ContentAddressedPiece.NAME.matcher(id.name()).matches());
    pieces++;
    return id;
  }

  private static void require(boolean intact) throws IOException {
    if (!intact) {
      throw new IOException("a part of its answer is damaged");
    }
  }
}
