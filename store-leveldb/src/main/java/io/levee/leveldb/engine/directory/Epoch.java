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
 * The right of one opening to reach the files of a store by their names. Each opening raises the
 * epoch, which takes that right from whoever had it.
 *
 * <p>A lock is not enough: a process that is paused does not notice that its lock on a shared file
 * system was given to another one, and goes on where it stopped. So the epoch is an empty directory
 * in the store's, and its owner names every file by way of it:
 *
 * <pre>
 *   store/levee.epoch.7/../000012.log
 * </pre>
 *
 * <p>The system looks up each part of such a name. Raising the epoch renames the directory, in one
 * step, and from then on the names of the former owner lead nowhere: it creates, deletes and
 * renames nothing, and it misses the segment that it looks up after each write, before the write is
 * answered.
 *
 * <p>What the former owner has open it can still write; the new owner leaves those files alone or
 * replaces them. Windows drops the {@code ..} before it looks, and so has the locks alone.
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

  /** Begins the next epoch of the store in {@code directory}, for good. */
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
    for (Path older : marks.values()) { // of a copy that was laid over this store
      Files.delete(older);
    }
    DurableFiles.force(directory);
    return new Epoch(directory, mark);
  }

  /** The directory of the store under the name that is this epoch's alone. */
  public Path fencedPath() {
    return mark.resolve("..");
  }

  /** The empty directory that is there as long as this epoch lasts. */
  public Path mark() {
    return mark;
  }

  /** Refuses when somebody has begun a later epoch. */
  public void requireCurrent() {
    if (!isCurrent()) {
      throw takenOver(null);
    }
  }

  private boolean isCurrent() {
    return Files.isDirectory(mark, NOFOLLOW_LINKS);
  }

  /** What {@code failure} is, if it comes of a later epoch; otherwise itself. */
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
