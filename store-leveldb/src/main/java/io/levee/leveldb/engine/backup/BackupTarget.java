package io.levee.leveldb.engine.backup;

import io.levee.leveldb.engine.directory.DirectoryLock;
import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.leveldb.engine.directory.StagedTarget;
import io.levee.leveldb.engine.directory.TargetChecks;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;

/** The locked directory of a backup. Closing removes what the claim created, unless it is kept. */
final class BackupTarget implements Closeable {

  private static final Set<String> OWN_NAMES =
      Set.of(BackupFiles.PIECES, DirectoryLock.FILE, BackupFiles.UNFINISHED);

  private final StagedTarget directory;
  private final BackupFiles files;
  private final Path lockFile;
  private DirectoryLock lock; // null until it is taken
  private boolean removeLockFile;
  private boolean removePieces;

  BackupTarget(Path path) throws IOException {
    directory = StagedTarget.at(path);
    files = new BackupFiles(directory.path());
    lockFile = directory.path().resolve(DirectoryLock.FILE);
  }

  BackupFiles files() {
    return files;
  }

  /** Creates and locks the directory, which must be missing, empty or a backup. */
  void claim() throws IOException {
    boolean begun = Files.exists(lockFile);
    if (!Files.exists(files.manifestFile())) {
      TargetChecks.requireEmpty(directory.path(), begun ? OWN_NAMES : Set.of(BackupFiles.PIECES));
    }
    directory.createDirectories();
    lock = files.lock(true);
    removeLockFile = !begun;
    if (!Files.isDirectory(files.pieces())) {
      Files.createDirectory(files.pieces());
      removePieces = true;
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
