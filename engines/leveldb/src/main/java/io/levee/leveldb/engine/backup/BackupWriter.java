package io.levee.leveldb.engine.backup;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.leveldb.engine.directory.DirectoryLock;
import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.leveldb.engine.directory.PositionalFile;
import io.levee.leveldb.engine.directory.PrivateFiles;
import io.levee.leveldb.engine.directory.StagedTarget;
import io.levee.leveldb.engine.directory.TargetChecks;
import io.levee.store.ProgressListener;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Adds pieces to a backup directory and then replaces its manifest. Until that rename, the previous
 * backup is untouched; only afterwards are its pieces deleted.
 */
public final class BackupWriter implements AutoCloseable {

  /** Left free for the file system's own use. */
  private static final long MARGIN_BYTES = 64 << 10;

  private final BackupFiles files;
  private final BackupTarget target;
  private final FileStore disk;
  private final long marginBytes;
  private final Optional<BackupManifest> previous;
  private final Set<String> intact = new HashSet<>();
  private Optional<BackupManifest> current;
  private boolean manifestInDoubt;

  private BackupWriter(BackupTarget target, long marginBytes) throws IOException {
    this.files = target.files();
    this.target = target;
    this.marginBytes = marginBytes;
    this.disk = Files.getFileStore(files.directory());
    this.previous = files.manifest();
    this.current = previous;
  }

  /**
   * Locks {@code directory}, which must be missing, empty or a backup. It is no more open to other
   * users than the store in {@code source}.
   */
  public static BackupWriter open(Path directory, Optional<Path> source) throws IOException {
    return open(directory, source, MARGIN_BYTES);
  }

  static BackupWriter open(Path directory, Optional<Path> source, long marginBytes)
      throws IOException {
    BackupTarget target = new BackupTarget(directory, source);
    try {
      target.claim();
      return new BackupWriter(target, marginBytes);
    } catch (IOException | RuntimeException | Error e) {
      try (target) {
        throw e;
      }
    }
  }

  /** The backup that was there at the open. */
  public Optional<BackupManifest> previous() {
    return previous;
  }

  /**
   * Verifies the pieces that are there, including those of a backup that was killed. A new backup
   * builds only on intact pieces.
   *
   * @param warnings receives a line if there are others
   * @param visitor receives the intact ones
   * @return their names
   */
  public Set<String> verifyPieces(
      ProgressListener progress, List<String> warnings, Consumer<ContentAddressedPiece> visitor)
      throws IOException {
    List<Path> found = pieceFiles();
    for (int i = 0; i < found.size(); i++) {
      Path file = found.get(i);
      if (isIntact(new PieceId(file.getFileName().toString(), (int) Files.size(file)), visitor)) {
        intact.add(file.getFileName().toString());
      }
      progress.progress("Verifying the previous backup", i + 1, found.size());
    }
    long lost = namesOf(previous).stream().filter(name -> !intact.contains(name)).count();
    if (lost > 0) {
      warnings.add(
          ("The previous backup in %s had missing or damaged files (%d). The new backup does not"
                  + " depend on them. Check that disk.")
              .formatted(files.directory(), lost));
    }
    return Collections.unmodifiableSet(intact);
  }

  private boolean isIntact(PieceId id, Consumer<ContentAddressedPiece> visitor) {
    try {
      visitor.accept(files.read(id));
      return true;
    } catch (EngineException e) {
      if (e.code() != Code.CORRUPT) {
        throw e;
      }
      return false;
    }
  }

  /** Reads a piece that {@link #verifyPieces} found. */
  public ContentAddressedPiece read(PieceId id) {
    return files.read(id);
  }

  /** Stores {@code piece} unless it is there, and returns the bytes that were written. */
  public long add(ContentAddressedPiece piece) throws IOException {
    if (intact.contains(piece.name())) {
      return 0;
    }
    install(piece.bytes(), files.pieces().resolve(piece.name()));
    return piece.bytes().length;
  }

  /** Makes {@code manifest} the backup. */
  public void commit(BackupManifest manifest) throws IOException {
    for (PieceId piece : manifest.pieces()) {
      Path file = files.pieces().resolve(piece.name());
      if (Files.size(file) != piece.length()) {
        throw new IOException(file + " was changed during the backup");
      }
    }
    DurableFiles.sync(files.pieces());
    for (Path parent = files.directory().toAbsolutePath();
        parent != null;
        parent = parent.getParent()) {
      DurableFiles.syncIfPossible(parent);
    }
    install(manifest.encode(), files.manifestFile());
    target.keep();
    manifestInDoubt = true; // a power cut may still bring back either manifest
    DurableFiles.sync(files.directory());
    current = Optional.of(manifest);
    manifestInDoubt = false;
  }

  /**
   * Syncing each piece keeps little dirty data in the page cache. On a shared disk, the store's own
   * syncs would otherwise wait behind it.
   */
  private void install(byte[] bytes, Path target) throws IOException {
    Path unfinished = files.directory().resolve(BackupFiles.UNFINISHED);
    Files.deleteIfExists(unfinished);
    requireRoom(bytes.length, null);
    try (PositionalFile file = PositionalFile.open(unfinished, CREATE_NEW, WRITE)) {
      file.write(ByteBuffer.wrap(bytes), 0);
      file.sync();
    } catch (IOException e) {
      requireRoom(bytes.length, e);
      throw e;
    }
    if (!Arrays.equals(bytes, Files.readAllBytes(unfinished))) {
      throw new IOException(unfinished + " does not read back as it was written");
    }
    Files.move(unfinished, target, ATOMIC_MOVE);
  }

  private void requireRoom(long bytes, IOException cause) throws IOException {
    // Some network and FUSE file systems report no sizes.
    if (disk.getUsableSpace() < bytes + marginBytes && disk.getTotalSpace() > 0) {
      throw new EngineException(
          Code.DISK_FULL,
          "The disk of %s is full. %s Free some space and run the backup again."
              .formatted(
                  files.directory(),
                  previous.isPresent()
                      ? "The previous backup is unchanged."
                      : "No backup was made."),
          cause);
    }
  }

  private List<Path> pieceFiles() throws IOException {
    return DurableFiles.list(files.pieces()).stream()
        .filter(file -> ContentAddressedPiece.NAME.matcher(file.getFileName().toString()).matches())
        .toList();
  }

  private static Set<String> namesOf(Optional<BackupManifest> manifest) {
    return manifest.stream()
        .flatMap(found -> found.pieces().stream())
        .map(PieceId::name)
        .collect(Collectors.toSet());
  }

  /** Deletes the pieces that the manifest does not list, whether the backup succeeded or not. */
  @Override
  public void close() throws IOException {
    try (target) {
      Files.deleteIfExists(files.directory().resolve(BackupFiles.UNFINISHED));
      if (!manifestInDoubt) {
        Set<String> listed = namesOf(current);
        for (Path file : pieceFiles()) {
          if (!listed.contains(file.getFileName().toString())) {
            Files.delete(file);
          }
        }
      }
    }
  }

  /**
   * The locked directory of a backup. Closing removes what the claim created, unless it is kept.
   */
  private static final class BackupTarget implements Closeable {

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
            "Another backup was using %s at the same time. Try again."
                .formatted(files.directory()));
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
}
