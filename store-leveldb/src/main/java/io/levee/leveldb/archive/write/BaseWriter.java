package io.levee.leveldb.archive.write;

import io.levee.engine.KeyRange;
import io.levee.leveldb.archive.files.ArchiveFile;
import io.levee.leveldb.archive.files.Layout;
import io.levee.leveldb.damage.LeftOut;
import io.levee.leveldb.engine.backup.BackupManifest;
import io.levee.leveldb.engine.backup.ContentAddressedPiece;
import io.levee.leveldb.engine.backup.PieceId;
import io.levee.leveldb.engine.directory.BrokerLayout;
import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.leveldb.engine.directory.StoreDirectory;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.Seal;
import io.levee.leveldb.key.TimelineRecord.Commit;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;

/**
 * Writes one base backup. It reads the store a page at a time and holds no snapshot in between, so
 * a slow archive keeps neither disk space nor a close waiting. Replaying the commits that were made
 * meanwhile makes the pages consistent, because a commit sets keys regardless of their old values.
 */
final class BaseWriter {

  static final KeyRange ALL_KEYS = KeyRange.closedOpen(new byte[0], Keys.BEYOND_ALL.end());

  private static final int PAGE_BYTES = 3 << 20;
  private static final long BEHIND_MILLIS = 5_000;
  private static final long MAX_PAUSE_NANOS = 5_000_000_000L;
  private static final String PURPOSE = "base";

  private final ArchivedStore store;
  private final ArchiveDisk disk;
  private final long skips;
  private final long first;
  private final List<PieceId> pieces = new ArrayList<>();
  private byte[] nextKey = new byte[0];
  private Commit last;

  BaseWriter(ArchivedStore store, ArchiveDisk disk) {
    this.store = store;
    this.disk = disk;
    skips = store.progress.skips();
    first = store.confirmedCommit();
  }

  Path piecesDirectory() {
    return Layout.ofPieces(disk.ownRun(), first);
  }

  /** Whether the archive has got a gap or damage since the base began. */
  boolean isVoid() {
    return store.progress.skips() != skips;
  }

  /** Writes the pieces. Stops early if the base has become void. */
  void writePieces() throws IOException {
    boolean isNew = Files.notExists(piecesDirectory()); // or a base may have its pieces there
    try {
      for (boolean ended = false; !ended && !isVoid(); ) {
        store.requireRunning();
        long began = System.nanoTime();
        ended = writePiece();
        if (!ended && isArchiveBehind()) {
          LockSupport.parkNanos(Math.min(MAX_PAUSE_NANOS, 3 * (System.nanoTime() - began)));
        }
      }
      last = store.stamper.latest();
      store.sync(); // so that the next opening continues from the commit that names the base
    } catch (IOException | RuntimeException e) {
      try {
        if (isNew) {
          DurableFiles.deleteTree(piecesDirectory()); // on a full disk, the commits need that room
        }
      } catch (IOException alsoFailed) {
        e.addSuppressed(alsoFailed);
      }
      throw e;
    }
  }

  /** On a slow disk the commits go first, because a gap would void the base too. */
  private boolean isArchiveBehind() {
    return store.clock.millis() - store.progress.current().archivedAtMillis() > BEHIND_MILLIS;
  }

  /** Returns whether it was the last. Bases share no pieces, so a piece can end anywhere. */
  private boolean writePiece() throws IOException {
    ByteArrayOutputStream page = new ByteArrayOutputStream();
    boolean ended =
        store.engine.scan(
            KeyRange.closedOpen(nextKey, ALL_KEYS.end()),
            new LeftOut(
                store.engine,
                (key, value) -> {
                  if (!TimelineKey.is(key)) {
                    Optional<String> leftOut = LeftOut.warning(key, value);
                    if (leftOut.isPresent()) {
                      ArchivedStore.log.warn(
                          "The archive's new base is incomplete. {}", leftOut.get());
                    } else if (!Seal.isIntact(key, value)) {
                      throw Seal.corrupt(key, "it does not match its checksum");
                    }
                    ContentAddressedPiece.append(page, key, value);
                  }
                  nextKey = Arrays.copyOf(key, key.length + 1);
                  return page.size() < PAGE_BYTES;
                }));
    if (page.size() > 0) {
      ContentAddressedPiece piece = ContentAddressedPiece.of(page.toByteArray());
      disk.write(PURPOSE, piecesDirectory().resolve(piece.id().name()), piece.bytes());
      pieces.add(piece.id());
    }
    return ended;
  }

  /** Whether the archive has the commits that were made while the pieces were read. */
  boolean isConsistent() {
    return store.progress.archivedCommit() >= last.number() && !isVoid();
  }

  /** Makes the pieces a base, and returns its manifest. */
  Path writeManifest(UUID storeId) throws IOException {
    Path directory = store.history.directory();
    BackupManifest manifest =
        new BackupManifest(
            storeId,
            last.number(),
            Instant.ofEpochMilli(last.timeMillis()),
            StoreDirectory.recordedIndex(directory).id(),
            BrokerLayout.brokerOf(store.home),
            pieces);
    String name = ArchiveFile.name(ArchiveFile.Kind.BASE, first, last);
    disk.write(PURPOSE, disk.ownRun().resolve(name), manifest.encode());
    store.progress.baseWritten(skips);
    return disk.ownRun().resolve(name);
  }
}
