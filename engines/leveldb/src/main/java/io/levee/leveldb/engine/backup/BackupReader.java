package io.levee.leveldb.engine.backup;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.leveldb.engine.directory.DirectoryLock;
import io.levee.leveldb.engine.directory.PrivateFiles;
import io.levee.leveldb.engine.directory.StoreDirectory;
import io.levee.store.ProgressListener;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;

/** Reads a backup without writing to it, and keeps writers out until it is closed. */
public final class BackupReader implements AutoCloseable {

  private final BackupFiles files;
  private final DirectoryLock lock;
  private final BackupManifest manifest;

  private BackupReader(BackupFiles files, DirectoryLock lock, BackupManifest manifest) {
    this.files = files;
    this.lock = lock;
    this.manifest = manifest;
  }

  /** Opens the backup in {@code directory} and verifies its manifest. */
  public static BackupReader open(Path directory) throws IOException {
    PrivateFiles.requireReadable(directory);
    BackupFiles files = new BackupFiles(directory);
    if (!StoreDirectory.hasBackupFiles(directory)) {
      throw new EngineException(
          Code.DIRECTORY, "There is no Levee backup in %s. Check the path.".formatted(directory));
    }
    DirectoryLock lock = files.lock(false);
    try {
      return new BackupReader(files, lock, files.manifest().orElseThrow(() -> incomplete(files)));
    } catch (IOException | RuntimeException | Error e) {
      lock.close();
      throw e;
    }
  }

  private static EngineException incomplete(BackupFiles files) {
    return new EngineException(
        Code.CORRUPT,
        "The backup is incomplete: %s is missing. %s"
            .formatted(files.manifestFile(), BackupFiles.ADVICE));
  }

  public BackupManifest manifest() {
    return manifest;
  }

  /** Verifies each piece and then reports it, in key order. */
  public void forEachPiece(
      String phase, ProgressListener progress, Consumer<ContentAddressedPiece> visitor) {
    long total = manifest.bytes();
    long done = 0;
    for (PieceId id : manifest.pieces()) {
      visitor.accept(files.read(id));
      done += id.length();
      progress.progress(phase, done, total);
    }
  }

  /** The blocks in any order. Closing the result closes this reader. */
  public BlockSource blocks() {
    return new BlockSource() {
      @Override
      public byte[] read(SnapshotBlock block) {
        return files.read(manifest.pieces().get(block.piece()), block);
      }

      @Override
      public void close() throws IOException {
        BackupReader.this.close();
      }
    };
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }
}
