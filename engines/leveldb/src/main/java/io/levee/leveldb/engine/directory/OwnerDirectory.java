package io.levee.leveldb.engine.directory;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The subdirectory {@code owner-n}, which holds the log and the index of a store on a network mount
 * while {@link Epoch} n has it open.
 *
 * <p>A network client resolves paths from its cache, and repeats requests that it sent before it
 * was cut off. But each request names its directory, by a file handle or a path. So a new owner
 * moves the files into a directory of its own and removes the former one, and from then on the
 * server refuses whatever the former owner creates, renames or deletes.
 *
 * <p>Every step is a rename, and the next opening continues after any of them. A clean close moves
 * the files back into the store's directory.
 */
final class OwnerDirectory {

  static final Pattern NAME = Pattern.compile("owner-(\\d{1,18})");

  /** Exists while the directory has all the files. */
  private static final String COMPLETE = "levee.complete";

  /** The names that stay in the store's directory, because other processes look for them there. */
  private static final Pattern STAYS =
      Pattern.compile(
          String.join(
              "|",
              NAME.pattern(),
              ImportMarker.FILE,
              "FORMAT-.*|lost\\+found|\\..*",
              "levee\\.(?:lock|ballast|native|epoch|backup|repair|damaged|lost|archive-off)(?:\\..*)?"));

  /** A listing can be older than the moves, so one pass without a move proves nothing. */
  private static final int MAX_IDLE_PASSES = 3;

  private OwnerDirectory() {}

  static Path of(Path store, long epoch) {
    return store.resolve("owner-" + epoch);
  }

  /** The owner directories of {@code store}, by epoch. */
  static NavigableMap<Long, Path> in(Path store) throws IOException {
    return new TreeMap<>(NumberedFiles.in(store, NAME));
  }

  /** Moves all files from the store's directory and from earlier owners to that of an epoch. */
  static void claim(Path store, long epoch) throws IOException {
    Path own = of(store, epoch);
    gather(store, epoch, own);
    moveAll(movable(store), own);
    DurableFiles.sync(store);
    Files.write(own.resolve(COMPLETE), new byte[0]);
    DurableFiles.sync(own);
    renewStaleLeases(own);
  }

  /** This host may have had the files open before another one moved them. */
  private static void renewStaleLeases(Path directory) throws IOException {
    if (Mount.of(directory).isLinuxSmb()) {
      for (Path file : movable(directory)) {
        FileSystemSupport.renewStaleLease(file);
      }
    }
  }

  /** Moves all files from the owners before {@code epoch} to the store's directory. */
  static void release(Path store, long epoch) throws IOException {
    gather(store, epoch, store);
  }

  /**
   * Where a reader finds the files. The caller must keep writers out. Completes a move that was
   * interrupted, and changes no file otherwise.
   */
  static Path locate(Path store) throws IOException {
    Path files = find(store);
    renewStaleLeases(files);
    return files;
  }

  private static Path find(Path store) throws IOException {
    List<Path> used = new ArrayList<>();
    NavigableMap<Long, Path> owners = in(store);
    for (Path owner : owners.values()) {
      if (!entries(owner).stream().allMatch(OwnerDirectory::isRemnant)) {
        used.add(owner);
      }
    }
    if (used.isEmpty()) {
      return store;
    }
    if (used.size() == 1 && Files.exists(used.get(0).resolve(COMPLETE))) {
      requireNoRival(store, used.get(0));
      return used.get(0);
    }
    try {
      release(store, owners.lastKey() + 1); // spares a later owner, in case this process was paused
      return store;
    } catch (IOException e) {
      throw new EngineException(
          Code.DIRECTORY,
          ("a process was interrupted while it moved the files of %s, and the move cannot be"
                  + " completed (%s). Run this as the store's owner, on a writable mount or a copy")
              .formatted(store, e),
          e);
    }
  }

  /** Newest first: a former owner may still be moving files to its directory from older ones. */
  private static void gather(Path store, long epoch, Path target) throws IOException {
    for (Path former : in(store).headMap(epoch, false).descendingMap().values()) {
      requireNoRival(store, former);
      if (Files.deleteIfExists(former.resolve(COMPLETE))) {
        DurableFiles.syncIfPossible(former);
      }
      dissolve(former, target);
      DurableFiles.sync(store);
    }
  }

  /** Files of a restored copy, or of a release without owner directories, must not be mixed in. */
  private static void requireNoRival(Path store, Path owner) throws IOException {
    Optional<Path> rival = movable(store).stream().filter(StoreDirectory::isData).findFirst();
    // The second check excludes a file that was just being moved.
    if (rival.isPresent() && Files.exists(owner.resolve(COMPLETE)) && Files.exists(rival.get())) {
      throw new EngineException(
          Code.DIRECTORY,
          ("the store's files are in %s, but there is also %s. If you copied a store into %s, move"
                  + " %s away. Otherwise move away the segments and index files beside it")
              .formatted(owner, rival.get(), store, owner.getFileName()));
    }
  }

  /**
   * Only an empty directory can be removed. So each file that the former owner creates meanwhile is
   * moved too.
   */
  private static void dissolve(Path source, Path target) throws IOException {
    for (int idle = 0; idle < MAX_IDLE_PASSES; ) {
      List<Path> files = new ArrayList<>(entries(source));
      List<Path> remnants = files.stream().filter(OwnerDirectory::isRemnant).toList();
      files.removeAll(remnants);
      files.sort(Comparator.comparingInt(OwnerDirectory::order));
      idle = moveAll(files, target) ? 0 : idle + 1;
      remnants.forEach(DurableFiles::deleteIfPossible);
      try {
        Files.deleteIfExists(source);
        return;
      } catch (DirectoryNotEmptyException e) {
        // What could not be deleted is open on this host, where a rename fences too.
        List<Path> left = entries(source);
        if (!left.isEmpty() && remnants.containsAll(left)) {
          DurableFiles.moveToTrash(source);
          return;
        }
      }
    }
    throw new EngineException(
        Code.LOCKED,
        "%s cannot be removed, because another process holds %s; stop that process"
            .formatted(source, entries(source)));
  }

  /**
   * An index library that opens meanwhile fails without its manifest or a table. But it takes a
   * missing log for an empty one, and would write a manifest that drops it.
   */
  private static int order(Path file) {
    String name = file.getFileName().toString();
    if (name.equals("CURRENT")) {
      return 0;
    }
    return NumberedFiles.LOG.matcher(name).matches() ? 2 : 1;
  }

  /** Returns whether any file was still there to be moved. */
  private static boolean moveAll(List<Path> files, Path target) throws IOException {
    boolean moved = false;
    for (Path file : files) {
      moved |= move(file, target.resolve(file.getFileName()));
    }
    DurableFiles.sync(target); // fails if a later owner has removed it
    return moved;
  }

  /** Replaces the target: the source is newer if the former owner has created a name again. */
  private static boolean move(Path from, Path to) throws IOException {
    try {
      Files.move(from, to, ATOMIC_MOVE);
      // Renaming one hard link of a file to another leaves both.
      if (Files.exists(from, NOFOLLOW_LINKS) && Files.isSameFile(from, to)) {
        Files.delete(from);
      }
      return true;
    } catch (NoSuchFileException e) {
      return false;
    } catch (FileSystemException e) {
      if (!Files.isDirectory(from, NOFOLLOW_LINKS)) {
        throw e;
      }
      // The target exists, or SMB refuses because a file inside is open.
      if (!Files.isDirectory(to, NOFOLLOW_LINKS)) {
        Files.createDirectory(to);
      }
      dissolve(from, to);
      return true;
    }
  }

  private static boolean isRemnant(Path file) {
    return FileSystemSupport.isDeletedWhileOpen(file)
        || DurableFiles.isTrash(file)
        || file.endsWith(COMPLETE);
  }

  private static List<Path> movable(Path store) throws IOException {
    return DurableFiles.list(store).stream()
        .filter(file -> !STAYS.matcher(file.getFileName().toString()).matches())
        .filter(file -> !FileSystemSupport.isDeletedWhileOpen(file))
        .toList();
  }

  /** Empty if another process has removed the directory. */
  static List<Path> entries(Path owner) throws IOException {
    try {
      return DurableFiles.list(owner);
    } catch (NoSuchFileException e) {
      return List.of();
    } catch (FileSystemException e) { // a stale file handle
      if (Files.exists(owner)) {
        throw e;
      }
      return List.of();
    }
  }
}
