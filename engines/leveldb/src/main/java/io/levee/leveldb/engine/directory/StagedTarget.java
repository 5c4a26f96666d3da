package io.levee.leveldb.engine.directory;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The file or directory that a command writes. The output is staged, and {@link #commit} renames it
 * into place. Closing deletes what this object created and did not commit, and no other file.
 *
 * <p>A store is staged inside its directory, which may therefore be a mount point. No release opens
 * a store that contains the staging directory. Other output has no such marker, so it is staged
 * beside the target as {@code NAME.partial}. Backups and imports, which may update a target in
 * place, have their own commit point and only create their directories here.
 */
public final class StagedTarget implements Closeable {

  private final Path path;

  /** Deepest first. They are deleted only if empty, because others may have used them since. */
  private final Deque<Path> createdDirectories = new ArrayDeque<>();

  /** What this object has put in the target outside {@link #staging}. */
  private final List<Path> installed = new ArrayList<>();

  /** Null before staging and after the commit. */
  private Path staging;

  /** Null if the output is no copy. */
  private Path source;

  private StagedTarget(Path path) {
    this.path = path;
  }

  /** For a path that a user chose. Refuses one inside a store, and creates nothing. */
  public static StagedTarget at(Path path) throws IOException {
    TargetChecks.requireOutsideStores(path);
    return unchecked(path);
  }

  /** For a path that belongs to the caller, such as a store's or a node's own working directory. */
  public static StagedTarget unchecked(Path path) throws IOException {
    return new StagedTarget(TargetChecks.resolve(path));
  }

  /** Keeps the output from being more open than {@code original}. Call it before any creation. */
  public StagedTarget copyOf(Path original) {
    source = original;
    return this;
  }

  /** The real path of the target. */
  public Path path() {
    return path;
  }

  /** Creates the target as a private directory, with its parents, if it is missing. */
  public Path createDirectories() throws IOException {
    createDirectories(path);
    return restrict(path);
  }

  private Path restrict(Path directory) throws IOException {
    return source == null
        ? PrivateFiles.createDirectories(directory)
        : PrivateFiles.createCopyDirectories(directory, source);
  }

  private void createDirectories(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      createDirectories(directory.getParent());
      try {
        createdDirectories.push(Files.createDirectory(directory));
      } catch (FileAlreadyExistsException e) {
        if (!Files.isDirectory(directory)) { // otherwise another command has just created it
          throw TargetChecks.refusal("%s is not a directory.".formatted(directory));
        }
      }
    }
  }

  /**
   * Claims the target, which must be missing or empty, for a new store.
   *
   * @param marker {@link StoreDirectory#INCOMPLETE_COPY} or {@link
   *     StoreDirectory#INCOMPLETE_REPAIR}
   * @return where to build the store. Its siblings are scratch space, which the commit deletes.
   */
  public Path stageStore(String marker) throws IOException {
    TargetChecks.requireEmpty(path, Set.of());
    PrivateFiles.requirePrivate(createDirectories());
    staging = Files.createDirectory(path.resolve(marker));
    TargetChecks.requireEmpty(path, Set.of(marker)); // another command may have been faster
    installed.add(path.resolve("levee.native")); // a loaded library is not staged
    DurableFiles.sync(path);
    return stagedStore();
  }

  private Path stagedStore() {
    return staging.resolve("store");
  }

  /** Where {@link #stageBeside} puts the output. */
  public Path partial() {
    return path.resolveSibling(path.getFileName() + ".partial");
  }

  /** Creates {@link #partial}. The target must be missing or empty, and its parent must exist. */
  public void stageBeside(boolean directory) throws IOException {
    TargetChecks.requireReplaceable(path, directory);
    try {
      staging = directory ? Files.createDirectory(partial()) : PrivateFiles.createFile(partial());
      if (directory) {
        restrict(staging);
      }
    } catch (FileAlreadyExistsException e) {
      throw new IOException(
          partial()
              + " exists: another export is running or was interrupted. Delete it if none is running.",
          e);
    } catch (AccessDeniedException e) {
      throw new IOException("Cannot write to " + path.getParent() + ": permission denied.", e);
    }
  }

  /** Durably moves the output into place, and overwrites no data. A store must be closed. */
  public void commit() throws IOException {
    if (staging.startsWith(path)) {
      commitStore();
    } else {
      commitPartial();
    }
    staging = null;
    createdDirectories.clear();
  }

  private void commitStore() throws IOException {
    for (Path file : DurableFiles.list(stagedStore())) {
      Path destination = path.resolve(file.getFileName());
      if (createdDirectories.contains(path) && isEmptyTree(destination)) {
        installed.add(destination); // fails the move, and would also block the next attempt
      }
      installed.add(Files.move(file, destination));
    }
    DurableFiles.sync(path);
    DurableFiles.deleteTree(staging);
    DurableFiles.sync(path);
  }

  private static boolean isEmptyTree(Path root) throws IOException {
    if (!Files.isDirectory(root, NOFOLLOW_LINKS)) {
      return false;
    }
    try (Stream<Path> files = Files.walk(root)) {
      return files.allMatch(file -> Files.isDirectory(file, NOFOLLOW_LINKS));
    }
  }

  private void commitPartial() throws IOException {
    try (Stream<Path> files = Files.walk(staging)) {
      for (Path file : files.toList()) {
        DurableFiles.sync(file);
      }
    }
    TargetChecks.requireReplaceable(path, Files.isDirectory(staging));
    if (Files.exists(path)) {
      // An operator may have prepared the empty target to restrict who can read the messages.
      if (path.getFileSystem().supportedFileAttributeViews().contains("posix")) {
        Set<PosixFilePermission> wanted = Files.getPosixFilePermissions(path);
        wanted.retainAll(Files.getPosixFilePermissions(staging));
        if (!FileSystemSupport.trySetPermissions(staging, wanted)
            && !wanted.equals(Files.getPosixFilePermissions(staging))) {
          throw new IOException(
              "Cannot give the output the permissions of %s. Delete that empty target first."
                  .formatted(path));
        }
      }
      Files.delete(path);
    }
    installed.add(Files.move(staging, path));
    DurableFiles.sync(path.getParent());
  }

  @Override
  public void close() throws IOException {
    if (staging != null) {
      rollBack();
      staging = null;
    }
    while (!createdDirectories.isEmpty()) {
      Path directory = createdDirectories.pop();
      if (Files.isDirectory(directory) && DurableFiles.list(directory).isEmpty()) {
        Files.delete(directory);
      }
    }
  }

  /** The staging name comes back first and goes last, so a half deleted target is never usable. */
  private void rollBack() throws IOException {
    if (installed.remove(path)) {
      Files.move(path, staging);
    } else if (!installed.isEmpty()) {
      Files.createDirectories(staging);
      DurableFiles.syncIfPossible(path);
    }
    for (Path file : installed) {
      DurableFiles.deleteTree(file);
    }
    DurableFiles.syncIfPossible(staging.getParent());
    DurableFiles.deleteTree(staging);
  }
}
