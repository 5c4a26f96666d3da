package io.levee.leveldb.engine.session;

import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.leveldb.engine.backup.BlockSource;
import io.levee.leveldb.engine.backup.ContentAddressedPiece;
import io.levee.leveldb.engine.backup.PieceId;
import io.levee.leveldb.engine.backup.Snapshot;
import io.levee.leveldb.engine.backup.SnapshotBlock;
import io.levee.leveldb.engine.directory.DiskSpace;
import io.levee.leveldb.engine.directory.PositionalFile;
import io.levee.store.ProgressListener;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.LongSupplier;

/**
 * Receives the snapshot of a running store into one temporary file. The file loses its name when it
 * is opened, so its space is freed however the process ends.
 */
final class TemporaryCopy implements Snapshot.Receiver, BlockSource {

  /** Left free for the other users of the temporary directory. */
  private static final long MARGIN_BYTES = 16 << 20;

  /** The store's fsyncs would wait for a large write-back on the same disk. */
  private static final long SYNC_BYTES = 2 << 20;

  /** They would also wait while a large file is freed at once. */
  private static final long FREE_BYTES = 8 << 20;

  private final Path store;
  private final Path directory;
  private final ProgressListener progress;
  private final DiskSpace storeSpace;
  private final DiskSpace space;
  private final PositionalFile file;
  private final BlockIndex index = new BlockIndex();
  private final boolean onStoresDisk;
  private final boolean outputMayShareDisk;
  private ReserveGuard guard;
  private long expectedBytes;
  private long syncedBytes;

  TemporaryCopy(Path store, Path directory, boolean outputMayShareDisk, ProgressListener progress)
      throws IOException {
    this.store = store;
    this.directory = directory;
    this.outputMayShareDisk = outputMayShareDisk;
    this.progress = progress;
    storeSpace = new DiskSpace(store, 0);
    try {
      onStoresDisk = Files.getFileStore(directory).equals(Files.getFileStore(store));
      reserve(0); // until the store has told its own
      space = new DiskSpace(directory, MARGIN_BYTES);
      Path name = Files.createTempFile(directory, "levee-snapshot", null);
      file = PositionalFile.open(name, READ, WRITE, DELETE_ON_CLOSE);
    } catch (IOException e) {
      throw failure("create", e);
    }
  }

  BlockIndex index() {
    return index;
  }

  @Override
  public void reserve(long reserveBytes) {
    guard =
        ReserveGuard.of(
            store, storeSpace::usableBytes, reserveBytes, onStoresDisk, outputMayShareDisk);
  }

  @Override
  public void begin(long expected) {
    expectedBytes = expected;
  }

  @Override
  public void changed(ContentAddressedPiece piece) {
    guard.requireRoom();
    if (!space.hasRoomFor(piece.bytes().length)) {
      throw new EngineException(
          Code.DISK_FULL,
          "The temporary disk is full after %d of about %d bytes."
              .formatted(index.bytes(), Math.max(index.bytes(), expectedBytes)));
    }
    try {
      file.write(ByteBuffer.wrap(piece.bytes()), index.bytes());
      index.add(piece, expectedBytes);
      if (index.bytes() - syncedBytes >= SYNC_BYTES) {
        file.sync();
        syncedBytes = index.bytes();
      }
    } catch (IOException e) {
      throw failure("write", e);
    }
    progress.progress("Taking a snapshot", index.bytes(), Math.max(index.bytes(), expectedBytes));
  }

  @Override
  public void unchanged(PieceId piece) {
    throw new IllegalStateException("Piece " + piece.name() + " was requested but not sent");
  }

  /** The copy, and an export that is being written, may be on the store's disk. */
  @Override
  public void requireReadable() {
    guard.requireRoom();
  }

  @Override
  public byte[] read(SnapshotBlock block) {
    byte[] bytes = new byte[block.length()];
    try {
      if (!file.read(ByteBuffer.wrap(bytes), block.offset()) || !block.matches(bytes)) {
        throw new IOException("it does not match its checksum");
      }
      return bytes;
    } catch (IOException e) { // not CORRUPT, which would blame the store
      throw failure("read", e);
    }
  }

  /** Says where the copy is, and how to move it. */
  String advice() {
    return ("The snapshot is copied to %s. If that is the disk at fault, set"
            + " LEVEE_JAVA_OPTS=-Djava.io.tmpdir=DIR.")
        .formatted(directory);
  }

  private EngineException failure(String verb, IOException e) {
    return new EngineException(
        Code.DIRECTORY, "Cannot %s a temporary file: %s. %s".formatted(verb, e, advice()), e);
  }

  @Override
  public void close() throws IOException {
    try (file) {
      for (long size = index.bytes() - FREE_BYTES; size > 0; size -= FREE_BYTES) {
        file.truncate(size);
        file.sync();
      }
    }
  }

  /**
   * Stops an inspection that fills the disk of a running store, while that still has 1.5 times the
   * store's reserve free. A broker blocks its producers at up to 1.125 times the reserve.
   *
   * @param directory the store
   * @param usableBytes the free space on its disk
   * @param reserveBytes the free space below which it refuses sends
   * @param harmlessBytes the free space that shows that the inspection writes to another disk
   */
  record ReserveGuard(
      Path directory, LongSupplier usableBytes, long reserveBytes, long harmlessBytes) {

    /** Covers what is written between two checks. */
    static final long MARGIN_BYTES = 32 << 20;

    /**
     * For an inspection that begins now.
     *
     * @param holdsCopy whether the store's disk holds the temporary copy
     * @param mayHoldOutput whether the output may go there, perhaps through a pipe. A disk that is
     *     low already is then watched for a further loss.
     */
    static ReserveGuard of(
        Path directory,
        LongSupplier usableBytes,
        long reserveBytes,
        boolean holdsCopy,
        boolean mayHoldOutput) {
      long harmless = mayHoldOutput ? usableBytes.getAsLong() - MARGIN_BYTES : 0;
      return new ReserveGuard(
          directory, usableBytes, reserveBytes, holdsCopy ? Long.MAX_VALUE : harmless);
    }

    void requireRoom() {
      long usable = usableBytes.getAsLong();
      if (usable < harmlessBytes && usable - MARGIN_BYTES - reserveBytes / 2 < reserveBytes) {
        throw new EngineException(
            Code.DISK_FULL,
            ("The inspection was stopped, because only %d bytes are free on the disk of %s and the"
                    + " running store reserves %d. To write there, it needs 1.5 times that plus 32 MiB."
                    + " Free some space, or keep the output and the temporary copy on another disk.")
                .formatted(usable, directory, reserveBytes));
      }
    }
  }
}
