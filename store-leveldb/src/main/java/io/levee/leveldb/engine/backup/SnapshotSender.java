package io.levee.leveldb.engine.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers one {@link Spool} request, at most a few parts ahead of the client. */
final class SnapshotSender implements Snapshot.Receiver {

  private static final Logger log = LoggerFactory.getLogger(SnapshotServer.class);

  private static final int PART_BYTES = 1 << 20;
  private static final long PART_NANOS = 200_000_000;
  private static final int WINDOW_PARTS = 4;
  private static final int REQUEST_LINE_BYTES = 74;

  private interface Frame {
    void write() throws IOException;
  }

  private final Path directory;
  private final Spool spool;
  private final LocalSnapshot snapshot;
  private final Duration timeout;
  private final BooleanSupplier stopping;
  private final ByteArrayOutputStream part = new ByteArrayOutputStream();
  private final DataOutputStream frames = new DataOutputStream(part);
  private Purpose purpose = Purpose.BACKUP;
  private long parts;
  private long pieces;
  private long partAtNanos = System.nanoTime() - PART_NANOS;
  private long usableAtStart;
  private boolean clientGone;

  SnapshotSender(
      Path directory,
      Spool spool,
      LocalSnapshot snapshot,
      Duration timeout,
      BooleanSupplier stopping) {
    this.directory = directory;
    this.spool = spool;
    this.snapshot = snapshot;
    this.timeout = timeout;
    this.stopping = stopping;
  }

  /** Sends the snapshot, or a refusal. Returns whether the client may still read parts. */
  boolean run(SenderSlots slots) {
    boolean admitted = false;
    try {
      Set<String> known = known();
      if (known.contains(Purpose.INSPECTION.word())) {
        purpose = Purpose.INSPECTION;
        frames.writeByte(Spool.RESERVE);
        frames.writeLong(snapshot.reserveBytes());
      }
      slots.acquire(purpose, directory);
      admitted = true;
      log.info(
          "Another process is {} the store in {}.",
          purpose == Purpose.BACKUP ? "backing up" : "inspecting",
          directory);
      usableAtStart = snapshot.usableBytes().getAsLong();
      snapshot.read(known, this);
      frames.writeByte(Spool.END);
      frames.writeLong(pieces);
      writePart();
      log.info("The store in {} has been read for the {}.", directory, purpose.word());
    } catch (EngineException e) {
      fail(e.code(), e.detail());
    } catch (IOException | RuntimeException | OutOfMemoryError e) {
      fail(Code.FAILED, "The process that has " + directory + " open cannot send it: " + e);
    } finally {
      if (admitted) {
        slots.release(purpose);
      }
    }
    return !clientGone;
  }

  private Set<String> known() throws IOException {
    if (!Files.isRegularFile(spool.request(), NOFOLLOW_LINKS)) {
      throw new IOException(spool.request().getFileName() + " is not a regular file");
    }
    try (InputStream in = Files.newInputStream(spool.request(), NOFOLLOW_LINKS)) {
      byte[] names = in.readNBytes(Spool.MAX_KNOWN_PIECES * REQUEST_LINE_BYTES);
      return new String(names, ISO_8859_1)
          .lines()
          .limit(Spool.MAX_KNOWN_PIECES)
          .collect(Collectors.toSet());
    }
  }

  private void fail(Code code, String message) {
    log.warn(
        "{} of the store in {} failed: {}",
        purpose == Purpose.BACKUP ? "A backup" : "An inspection",
        directory,
        message);
    if (clientGone) {
      return;
    }
    try {
      part.reset();
      frames.writeByte(Spool.FAILURE);
      frames.writeUTF(code.name());
      frames.writeUTF(message);
      writePart();
    } catch (IOException e) {
      log.warn("Cannot report that failure to the other process: {}", e.toString());
      clientGone = true;
    }
  }

  @Override
  public void begin(long expectedBytes) {
    send(() -> {
      frames.writeByte(Spool.BEGIN);
      frames.writeLong(expectedBytes);
    });
  }

  @Override
  public void changed(ContentAddressedPiece piece) {
    send(() -> {
      writeId(Spool.CHANGED, piece.id());
      frames.write(piece.bytes());
    });
  }

  @Override
  public void unchanged(PieceId piece) {
    send(() -> writeId(Spool.UNCHANGED, piece));
  }

  private void writeId(byte kind, PieceId piece) throws IOException {
    pieces++;
    frames.writeByte(kind);
    frames.writeUTF(piece.name());
    frames.writeInt(piece.length());
  }

  private void send(Frame frame) {
    try {
      requireRunning();
      frame.write();
      if (part.size() >= PART_BYTES || System.nanoTime() - partAtNanos >= PART_NANOS) {
        awaitWindow();
        requireSpoolRoom();
        writePart();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void requireRunning() {
    if (stopping.getAsBoolean()) {
      throw new EngineException(
          Code.CLOSED,
          "The store in %1$s was closed during the %2$s. Run the %2$s again."
              .formatted(directory, purpose.word()));
    }
    if (!Spool.exists(spool.request())) {
      clientGone = true;
      throw new EngineException(Code.FAILED, "The other process has cancelled it.");
    }
  }

  private void awaitWindow() throws IOException {
    long since = System.nanoTime();
    while (parts >= WINDOW_PARTS && Spool.exists(spool.part(parts - WINDOW_PARTS))) {
      requireRunning();
      snapshot.requireRoom(usableAtStart);
      if (isKilled()) {
        clientGone = true;
        throw new EngineException(Code.FAILED, "The other process has ended.");
      }
      if (isLate(since)) {
        clientGone = true;
        throw new EngineException(
            Code.FAILED, "The other process has read nothing for " + timeout.toSeconds() + " s.");
      }
      spool.pause(since);
    }
  }

  boolean isKilled() throws IOException {
    return purpose == Purpose.INSPECTION && !ClientLock.isHeld(spool.request());
  }

  private boolean isLate(long sinceNanos) {
    return System.nanoTime() - sinceNanos > timeout.toNanos();
  }

  /** Below its floor the engine would stop. */
  private void requireSpoolRoom() {
    long usable = snapshot.usableBytes().getAsLong();
    if (usable - part.size() - PART_BYTES < snapshot.floorBytes()) {
      throw new EngineException(
          Code.DISK_FULL,
          ("Only %d bytes are free on the disk of %s, too few to pass the backup to another"
                  + " process. Free some space, or back up through JMX.")
              .formatted(usable, directory));
    }
  }

  private void writePart() throws IOException {
    spool.writePart(parts, part.toByteArray());
    parts++;
    part.reset();
    partAtNanos = System.nanoTime();
  }
}
