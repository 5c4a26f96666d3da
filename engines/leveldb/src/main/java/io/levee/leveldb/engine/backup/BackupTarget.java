package io.levee.leveldb.engine.backup;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.leveldb.engine.directory.DirectoryLock;
import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.leveldb.engine.directory.PrivateFiles;
import io.levee.leveldb.engine.directory.StagedTarget;
import io.levee.leveldb.engine.directory.TargetChecks;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Optional;
import java.util.Set;

/** The locked directory of a backup. Closing removes what the claim created, unless it is kept. */
final class BackupTarget implements Closeable {

  private static final Set<String> OWN_NAMES =
      Set.of(BackupFiles.PIECES, DirectoryLock.FILE, BackupFiles.UNFINISHED);

  private final Optional<Path> source;
  private final StagedTarget directory;
  private final BackupFiles files;
  private final Path lockFile;
  private DirectoryLock lock; // null until it is taken
  private boolean removeLockFile;
  private boolean removePieces;

  BackupTarget(Path path, Optional<Path> source) throws IOException {
    this.source = source;
    directory = StagedTarget.at(path);
    source.ifPresent(directory::copyOf);
    files = new BackupFiles(directory.path());
    lockFile = directory.path().resolve(DirectoryLock.FILE);
  }

  BackupFiles files() {
    return files;
  }

  /** Creates and locks the directory, which must be missing, empty or a backup. */
  void claim() throws IOException {
    Optional<Object> before = Files.exists(lockFile) ? lockFileIdentity() : Optional.empty();
    boolean begun = before.isPresent();
    if (!Files.exists(files.manifestFile())) {
      TargetChecks.requireEmpty(directory.path(), begun ? OWN_NAMES : Set.of(BackupFiles.PIECES));
    }
    directory.createDirectories();
    lock = files.lock(true);
    // A failed backup deletes its lock file, and a lock on a deleted file excludes no one.
    Optional<Object> after = lockFileIdentity();
    if (after.isEmpty() || (begun && !after.equals(before))) {
      throw new EngineException(
          Code.LOCKED,
          "Another backup was using %s at the same time. Try again.".formatted(files.directory()));
    }
    removeLockFile = !begun;
    boolean hadPieces = Files.isDirectory(files.pieces());
    // The directory itself may belong to another user, or date from an earlier backup.
    if (source.isPresent()) {
      PrivateFiles.createCopyDirectories(files.pieces(), source.get());
      PrivateFiles.restrictLike(files.pieces(), source.get());
      PrivateFiles.restrictLike(files.directory(), source.get());
    } else {
      PrivateFiles.createDirectories(files.pieces());
    }
    removePieces = !hadPieces;
  }

  private Optional<Object> lockFileIdentity() throws IOException {
    try {
      Object key = Files.readAttributes(lockFile, BasicFileAttributes.class).fileKey();
      return Optional.of(key != null ? key : lockFile); // Windows has no file keys
    } catch (NoSuchFileException missing) {
      return Optional.empty();
    }
  }

  /** Called once the directory holds a new backup. */
  void keep() {
    removeLockFile = false;
    removePieces = false;
  }

  @Override
  public void close() throws IOException {
    try (directory;
        DirectoryLock held = lock) {
      if (removePieces && DurableFiles.list(files.pieces()).isEmpty()) {
        Files.delete(files.pieces());
      }
      // Last and under the lock: without this file, the next backup can begin.
      if (removeLockFile && held.isOn(directory.path())) {
        Files.deleteIfExists(lockFile);
      }
    }
  }
}
