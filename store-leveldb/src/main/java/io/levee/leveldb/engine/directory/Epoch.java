package io.levee.leveldb.engine.directory;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.regex.Pattern;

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
 */
public final class Epoch {

  public static final String PREFIX = "levee.epoch.";

  private static final Pattern NAME = Pattern.compile(Pattern.quote(PREFIX) + "(\\d{1,18})");

  private final Path directory;
  private final Path mark;

  private Epoch(Path directory, Path mark) {
    this.directory = directory;
    this.mark = mark;
  }

  /** Durably begins the next epoch of the store in {@code directory}. */
  public static Epoch raise(Path directory) throws IOException {
    SortedMap<Long, Path> marks = NumberedFiles.in(directory, NAME);
    long next = marks.isEmpty() ? 1 : marks.lastKey() + 1;
    Path mark = directory.resolve(PREFIX + next);
    try {
      if (marks.isEmpty()) {
        Files.createDirectory(mark);
      } else {
        Files.move(marks.remove(marks.lastKey()), mark, ATOMIC_MOVE);
      }
    } catch (NoSuchFileException | FileAlreadyExistsException e) {
      throw new EngineException(
          Code.LOCKED, directory + " is being opened by another process; stop one of them", e);
    }
    for (Path older : marks.values()) { // left by a copy that was restored over this store
      Files.delete(older);
    }
    DurableFiles.force(directory);
    return new Epoch(directory, mark);
  }

  /** A path to the store's directory that stops resolving when the next epoch begins. */
  public Path fencedPath() {
    return mark.resolve("..");
  }

  /** The empty directory that exists until the next epoch begins. */
  public Path mark() {
    return mark;
  }

  /** Throws {@code TAKEN_OVER} if a later epoch has begun. */
  public void requireCurrent() {
    if (!isCurrent()) {
      throw takenOver(null);
    }
  }

  private boolean isCurrent() {
    return Files.isDirectory(mark, NOFOLLOW_LINKS);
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
