package io.levee.leveldb.engine.directory;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fences former owners of a store. Each open raises the epoch, which invalidates the paths that the
 * previous owner uses.
 *
 * <p>A lock is not enough: a paused process does not notice that its lock on a shared file system
 * has passed to another process, and resumes writing. So the epoch is an empty subdirectory of the
 * store, and its owner reaches every file through it:
 *
 * <pre>
 *   store/levee.epoch.7/../000012.log
 * </pre>
 *
 * <p>The operating system resolves every component of such a path. Raising the epoch renames the
 * subdirectory atomically, so the former owner can no longer create, delete or rename files. It
 * also looks up its segment after each write, so it fails before it acknowledges one.
 *
 * <p>The former owner can still write to files that it has open; the new owner avoids or replaces
 * those. Windows removes {@code ..} before it resolves a path, so only the locks protect a store
 * there.
 *
 * <p>A network client resolves that path from its cache. There the files are in an {@link
 * OwnerDirectory}, and {@link #confirm} asks the server whether the epoch is current.
 */
public final class Epoch {

  public static final String PREFIX = "levee.epoch.";

  private static final Logger log = LoggerFactory.getLogger(Epoch.class);

  private static final Pattern NAME = Pattern.compile(Pattern.quote(PREFIX) + "(\\d{1,18})");

  /** Keeps the mark from being empty, which {@link #confirm} relies on. */
  private static final String KEEPER = "levee.keep";

  private final Path directory;
  private final long number;
  private final Path mark;
  private final boolean network;

  private Epoch(Path directory, long number, boolean network) {
    this.directory = directory;
    this.number = number;
    this.mark = directory.resolve(PREFIX + number);
    this.network = network;
  }

  /** Durably begins the next epoch of the store in {@code directory}, on a local disk. */
  public static Epoch raise(Path directory) throws IOException {
    return raise(directory, false);
  }

  /** As {@link #raise(Path)}. On a {@code network} mount, {@link #release} should end it. */
  public static Epoch raise(Path directory, boolean network) throws IOException {
    NavigableMap<Long, Path> marks = new TreeMap<>(NumberedFiles.in(directory, NAME));
    NavigableMap<Long, Path> owners = OwnerDirectory.in(directory);
    // A copy of a store may have an owner directory and no mark.
    long last = Math.max(highest(marks), highest(owners));
    Epoch epoch = new Epoch(directory, last + 1, network);
    if (network) {
      // Created before the epoch is raised, so that every later owner sees it and removes it.
      Files.createDirectories(epoch.files());
    }
    epoch.replace(marks);
    DurableFiles.emptyTrash(directory);
    try {
      epoch.gatherFiles();
    } catch (IOException e) {
      throw epoch.explain(
          new EngineException(
              Code.DIRECTORY, "the files of " + directory + " cannot be taken over: " + e, e));
    } catch (EngineException e) {
      if (network && OwnerDirectory.entries(epoch.files()).isEmpty()) {
        Files.deleteIfExists(epoch.files());
      }
      throw epoch.explain(e);
    }
    return epoch;
  }

  private static long highest(NavigableMap<Long, Path> numbered) {
    return numbered.isEmpty() ? 0 : numbered.lastKey();
  }

  private void replace(NavigableMap<Long, Path> marks) throws IOException {
    try {
      if (marks.isEmpty()) {
        Files.createDirectory(mark);
      } else {
        Files.move(marks.lastEntry().getValue(), mark, ATOMIC_MOVE);
      }
    } catch (NoSuchFileException | FileAlreadyExistsException e) {
      throw contended(e);
    }
    // Left by a copy that was restored over this store, or made by a rival for a new store.
    for (Map.Entry<Long, Path> other : NumberedFiles.in(directory, NAME).entrySet()) {
      if (other.getKey() > number) {
        throw contended(null);
      }
      if (other.getKey() < number) {
        DurableFiles.deleteTree(other.getValue());
      }
    }
    DurableFiles.sync(directory);
  }

  private EngineException contended(IOException cause) {
    return new EngineException(
        Code.LOCKED, directory + " is being opened by another process; stop one of them", cause);
  }

  private void gatherFiles() throws IOException {
    if (!network) {
      OwnerDirectory.release(directory, number);
      return;
    }
    if (!Files.exists(mark.resolve(KEEPER))) {
      Files.writeString(mark.resolve(KEEPER), "A running store needs this file.\n");
    }
    OwnerDirectory.claim(directory, number);
    confirm(); // otherwise a later owner may have taken the files, and the store would look new
  }

  /**
   * Moves the files back into the store's directory, unless a later epoch has begun. They must be
   * closed. If this fails, the store is intact and the next opening completes the move.
   *
   * @return whether the files were moved
   */
  public boolean release() {
    try {
      if (network && isCurrent()) {
        OwnerDirectory.release(directory, number + 1);
        return true;
      }
    } catch (IOException | EngineException e) {
      log.warn("The store's files stay in {} until it is opened again: {}", files(), e.toString());
    }
    return false;
  }

  /** The directory that holds the log and the index, by a path that is not fenced. */
  public Path files() {
    return network ? OwnerDirectory.of(directory, number) : directory;
  }

  /** A path to {@link #files} that stops resolving when the next epoch begins. */
  public Path fencedPath() {
    return network ? files() : fencedDirectory();
  }

  /** A fenced path to the store's directory. A network client may resolve it from its cache. */
  public Path fencedDirectory() {
    return mark.resolve("..");
  }

  /** The directory that exists until the next epoch begins. */
  public Path mark() {
    return mark;
  }

  /** Whether the store is on a network mount. */
  public boolean isOnNetwork() {
    return network;
  }

  /**
   * On a network mount, throws unless the server says that this epoch is current. Every write that
   * was synced before is then read by the next owner.
   *
   * <p>No client can answer from its cache whether a directory can be removed. So this tries to
   * remove the mark, which the server refuses without writing anything, because it is not empty.
   */
  public void confirm() throws IOException {
    if (!network) {
      return;
    }
    try {
      Files.delete(mark);
    } catch (DirectoryNotEmptyException e) {
      return;
    } catch (NoSuchFileException e) {
      throw e;
    } catch (FileSystemException e) {
      // SMB returns another error while a program has the mark open. Creating a file also works,
      // because the next owner removes this directory before it reads the log.
      log.debug("Cannot tell from {} whether the epoch is current", mark, e);
      Files.delete(Files.createTempFile(files(), "levee.probe.", ""));
      return;
    }
    throw new NoSuchFileException(mark.resolve(KEEPER).toString(), null, "deleted while in use");
  }

  /** Throws {@code TAKEN_OVER} if a later epoch has begun. */
  public void requireCurrent() {
    if (!isCurrent()) {
      throw takenOver(null);
    }
  }

  /** False once a later epoch is known to have begun, or the directory is gone. */
  public boolean isCurrent() {
    try {
      confirm();
      return Files.isDirectory(mark, NOFOLLOW_LINKS);
    } catch (NoSuchFileException e) {
      return false;
    } catch (IOException e) {
      log.debug("Cannot ask the server for {}", mark, e); // the next write fails too
      return true;
    }
  }

  /** Returns {@code TAKEN_OVER} if a later epoch has begun, and otherwise {@code failure}. */
  public EngineException explain(EngineException failure) {
    return isCurrent() || !Files.isDirectory(directory) ? failure : takenOver(failure);
  }

  private EngineException takenOver(Exception cause) {
    return new EngineException(
        Code.TAKEN_OVER,
        "another process has opened "
            + directory
            + " and now owns it; this process was paused or lost its lock, and has stopped writing",
        cause);
  }
}
