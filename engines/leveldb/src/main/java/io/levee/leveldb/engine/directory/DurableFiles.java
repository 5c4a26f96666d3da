package io.levee.leveldb.engine.directory;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Syncs and deletes files and directories. LevelDB 1.13 syncs neither {@code CURRENT} nor its
 * directory. An {@code fsync} through any descriptor covers the whole file, so this class can do
 * that for it.
 */
public final class DurableFiles {

  private static final Logger log = LoggerFactory.getLogger(DurableFiles.class);

  private static final String TRASH = ".levee-trash-";

  private DurableFiles() {}

  /** Syncs what each open of LevelDB rewrites: the manifest, {@code CURRENT} and the directory. */
  public static void syncRoots(Path directory) throws IOException {
    Path current = directory.resolve("CURRENT");
    sync(directory.resolve(Files.readString(current, ISO_8859_1).strip()));
    sync(current);
    sync(directory);
  }

  public static void sync(Path path) throws IOException {
    if (Files.isDirectory(path)) {
      FileSystemSupport.syncDirectory(path);
      return;
    }
    // Windows syncs no file that is open only for reading.
    try (AsynchronousFileChannel file =
        openToSync(path, FileSystemSupport.WINDOWS ? WRITE : READ)) {
      file.force(true);
    }
  }

  /**
   * Opens a channel whose sync cannot be interrupted. An interrupt closes a {@code FileChannel} and
   * can hide an fsync error, which the kernel reports only once.
   */
  public static AsynchronousFileChannel openToSync(Path path, OpenOption option)
      throws IOException {
    return AsynchronousFileChannel.open(path, option);
  }

  /**
   * Syncs a directory that this process may not be allowed to read. Returns false if that fails.
   */
  public static boolean syncIfPossible(Path directory) {
    try {
      sync(directory);
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /** Returns the entries of {@code directory}, sorted. */
  public static List<Path> list(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.sorted().toList();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /**
   * Deletes a file or a directory tree if it exists. Follows no symbolic link, and does not sync. A
   * tree whose deleted files are still open on a network mount moves to a hidden name instead.
   */
  public static void deleteTree(Path root) throws IOException {
    if (!delete(root) && Files.isDirectory(root, NOFOLLOW_LINKS)) {
      moveToTrash(root);
    }
  }

  /** Returns false if files remain that were deleted while they are open. */
  private static boolean delete(Path path) throws IOException {
    try {
      if (Files.isDirectory(path, NOFOLLOW_LINKS)) {
        boolean emptied = true;
        for (Path entry : list(path)) {
          emptied &= delete(entry);
        }
        if (!emptied) {
          return false;
        }
      }
      Files.delete(path);
      return true;
    } catch (NoSuchFileException e) {
      return true;
    } catch (DirectoryNotEmptyException e) {
      if (list(path).stream().allMatch(FileSystemSupport::isDeletedWhileOpen)) {
        return false;
      }
      throw e;
    } catch (FileSystemException e) {
      if (FileSystemSupport.isDeletedWhileOpen(path)) {
        return false;
      }
      throw e;
    }
  }

  /** Deletes a file or tree that does no harm if it stays. */
  static void deleteIfPossible(Path path) {
    try {
      delete(path);
    } catch (IOException e) {
      log.debug("Cannot delete {} yet", path, e);
    }
  }

  /** Frees the name of a directory that holds only deleted files. */
  static void moveToTrash(Path directory) throws IOException {
    emptyTrash(directory.toAbsolutePath().getParent());
    Files.move(directory, directory.resolveSibling(TRASH + UUID.randomUUID()), ATOMIC_MOVE);
  }

  static boolean isTrash(Path path) {
    return path.getFileName().toString().startsWith(TRASH);
  }

  /** Deletes what {@link #deleteTree} has left in {@code directory}, unless it is still open. */
  static void emptyTrash(Path directory) throws IOException {
    list(directory).stream().filter(DurableFiles::isTrash).forEach(DurableFiles::deleteIfPossible);
  }
}
