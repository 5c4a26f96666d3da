package io.levee.leveldb.archive.write;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

import io.levee.leveldb.archive.files.ArchiveFile;
import io.levee.leveldb.archive.files.Layout;
import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.leveldb.engine.directory.PositionalFile;
import io.levee.leveldb.engine.directory.PrivateFiles;
import io.levee.leveldb.engine.directory.TargetChecks;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;

/**
 * Writes an archive's files. Each is synced under a temporary name and then renamed, so a file with
 * its final name is complete. Any call can hang for as long as the archive's disk does.
 */
final class ArchiveDisk {

  final ArchivePresence presence;
  private final ArchivedStore store;
  private final Path directory;
  private final long reserveBytes;
  private volatile boolean restricted;
  private String writer; // null until it is needed

  ArchiveDisk(ArchivedStore store, UUID storeId, long reserveBytes) {
    this.store = store;
    this.directory = store.archive.resolve(storeId.toString());
    this.reserveBytes = reserveBytes;
    presence = new ArchivePresence(store, directory);
  }

  /** The store's directory in the archive. */
  Path directory() {
    return directory;
  }

  /** The directory of the store's current run. */
  Path ownRun() {
    return Layout.ofRun(directory, store.stamper.run());
  }

  /** Throws if the store's files are gone, unless the operator has asked to start afresh. */
  void requirePresentOrStartAfresh() throws IOException {
    presence.startAfreshIfAsked(() -> createBelow(store.archive, ownRun()));
    presence.require();
  }

  /** Begins a file. One file per {@code purpose} can be open at a time. */
  NewFile create(String purpose) throws IOException {
    presence.require();
    if (!presence.isExpected()) {
      createBelow(directory.getRoot(), directory);
    }
    if (!restricted) {
      PrivateFiles.restrictLike(directory, store.home);
      restricted = true;
    }
    requireRoom();
    String run = ArchiveFile.hex(store.stamper.run().id());
    return new NewFile(directory.resolve(run + "-" + purpose + Layout.TEMPORARY));
  }

  void write(String purpose, Path target, byte[] bytes) throws IOException {
    try (NewFile file = create(purpose)) {
      file.write(bytes);
      file.install(target);
    }
  }

  /** Whether a file can be written and synced now. */
  boolean isWorking(String purpose) {
    try (NewFile probe = create(purpose)) {
      probe.write(0);
      probe.file.sync();
      return true;
    } catch (IOException e) {
      ArchivedStore.log.debug("The archive's disk does not take a write.", e);
      return false;
    }
  }

  /**
   * How much the archive should give back to a store whose disk it shares; mostly 0. That begins
   * just above the level at which the archive pauses.
   */
  long bytesOwedToStore() throws IOException {
    long wanted = reserveBytes / 5 * 11;
    if (store.engine.usableDiskBytes() >= wanted
        || !Files.isDirectory(directory)
        || !device(directory).equals(device(store.history.directory()))) {
      return 0;
    }
    // Asked again, because a leader reports the fullest disk of its cluster.
    return Math.max(0, wanted - Files.getFileStore(directory).getUsableSpace());
  }

  /** Two bind mounts of one file system are different file stores. */
  private static Object device(Path path) throws IOException {
    return path.getFileSystem().supportedFileAttributeViews().contains("unix")
        ? Files.getAttribute(path, "unix:dev")
        : Files.getFileStore(path);
  }

  /** If both disks are low they may be one, and the archive must not take the store's reserve. */
  private void requireRoom() throws IOException {
    long marginBytes = 2 * reserveBytes;
    if (store.engine.usableDiskBytes() < marginBytes) {
      long usable = Files.getFileStore(directory).getUsableSpace();
      if (usable < marginBytes && Files.getFileStore(directory).getTotalSpace() > 0) {
        throw new IOException(
            "only %d bytes are free, and %d are left to the store in case it shares that disk"
                .formatted(usable, marginBytes));
      }
    }
  }

  /** Never creates {@code root}, whose disk may have been unmounted a moment ago. */
  private void createBelow(Path root, Path path) throws IOException {
    if (!path.equals(root) && !Files.isDirectory(path)) {
      TargetChecks.requireArchivable(path);
      createBelow(root, path.getParent());
      try {
        if (path.equals(directory) || path.equals(store.archive)) {
          PrivateFiles.createCopyDirectory(path, store.home);
        } else {
          Files.createDirectory(path);
        }
      } catch (FileAlreadyExistsException e) {
        if (!Files.isDirectory(path)) {
          throw e;
        }
      }
      DurableFiles.syncIfPossible(path.getParent());
    }
  }

  /** Synchronized with the rename, which may be about to use the directory. */
  synchronized void deleteIfEmpty(Path path) throws IOException {
    Path name = path.resolve(Layout.WRITER);
    if (Layout.list(path).stream().allMatch(name::equals) && !presence.dependsOn(path)) {
      Files.deleteIfExists(name);
      Files.deleteIfExists(path);
    }
  }

  private synchronized void rename(Path file, Path target) throws IOException {
    presence.require();
    createBelow(directory, target.getParent());
    Path name = ownRun().resolve(Layout.WRITER);
    if (target.startsWith(ownRun()) && name.toFile().length() == 0) { // a crash may empty it
      writer = writer == null ? WriterIdentity.describe(store.home) : writer;
      Files.write(name, (writer + "\n").getBytes(UTF_8));
    }
    Files.move(file, target, ATOMIC_MOVE);
  }

  /** Closing it deletes the file, unless it was installed. */
  final class NewFile extends OutputStream {
    private final Path path;
    private final PositionalFile file;
    private long size;

    private NewFile(Path path) throws IOException {
      this.path = path;
      Files.deleteIfExists(path);
      file = PositionalFile.open(path, CREATE_NEW, WRITE);
    }

    @Override
    public void write(int value) throws IOException {
      write(new byte[] {(byte) value});
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      file.write(ByteBuffer.wrap(bytes, offset, length), size);
      size += length;
    }

    /** Durably gives the file its name, and returns the disk space that it takes. */
    long install(Path target) throws IOException {
      file.sync();
      file.close();
      rename(path, target);
      DurableFiles.sync(target.getParent());
      presence.installed(target);
      return ArchiveFile.onDisk(size);
    }

    @Override
    public void close() throws IOException {
      try {
        file.close();
      } finally {
        Files.deleteIfExists(path);
      }
    }
  }
}
