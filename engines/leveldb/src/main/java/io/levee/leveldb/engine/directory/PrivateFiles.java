package io.levee.leveldb.engine.directory;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the directories and files that hold messages, so that other users cannot read them.
 *
 * <p>A directory's mode guards all that is in it, because the index libraries choose the modes of
 * their own files. The group keeps what the umask gives it. A directory with content keeps its
 * mode, except in {@link #restrictLike}. Where there are no modes, as on Windows, the parent's
 * access control list applies.
 */
public final class PrivateFiles {

  private static final Logger log = LoggerFactory.getLogger(PrivateFiles.class);

  private static final int GROUP = 0070;
  private static final int GROUP_ENTER = 0010;
  private static final int OTHERS = 0007;
  private static final int READ = 4;
  private static final int ENTER = 1;

  private PrivateFiles() {}

  /**
   * Creates {@code directory} and its parents, or takes an empty one, and closes it to other users.
   * One that belongs to another user, such as a mount point, stays as it is, so keep messages in a
   * private directory below it.
   */
  public static Path createDirectories(Path directory) throws IOException {
    if (claim(directory)) {
      withdraw(directory, OTHERS);
    }
    return directory;
  }

  /**
   * As {@link #createDirectories}, for a copy of {@code source}: a store, a broker's directory, a
   * backup, an archive or a file. Only the group that can read the source keeps any access.
   */
  public static Path createCopyDirectories(Path directory, Path source) throws IOException {
    if (claim(directory)) {
      restrictNewCopy(directory, source);
    }
    return directory;
  }

  /** As {@link #createCopyDirectories}, for one directory that must not exist. */
  public static void createCopyDirectory(Path directory, Path source) throws IOException {
    createDirectory(directory);
    if (hasModes(directory)) {
      restrictNewCopy(directory, source);
    }
  }

  private static void restrictNewCopy(Path directory, Path source) throws IOException {
    Path original = BrokerLayout.storeIn(source).toRealPath();
    boolean shared =
        hasModes(original)
            && canRead(original, OptionalInt.of(group(original)))
            && trySet(directory, "unix:gid", group(original));
    int granted = shared ? mode(original) | GROUP_ENTER : 0; // a file has no right to enter
    withdraw(directory, OTHERS | (GROUP & ~granted));
  }

  /**
   * Call it before data of {@code source} is added to a directory with content. Closes that to
   * other users if they cannot read the source. Its group is the operator's choice, and stays.
   */
  public static void restrictLike(Path directory, Path source) throws IOException {
    if (hasModes(directory)
        && hasModes(source)
        && !canRead(BrokerLayout.storeIn(source).toRealPath(), OptionalInt.empty())) {
      withdraw(directory, OTHERS);
    }
  }

  /**
   * Returns an error if this user may not read {@code path}, or may not enter a directory above it.
   * Other checks would take such a store for a missing one.
   */
  public static Optional<String> denial(Path path) {
    Path closed = path.toAbsolutePath();
    while (!Files.exists(closed) && closed.getParent() != null) {
      closed = closed.getParent();
    }
    boolean enters = !Files.isDirectory(closed) || Files.isExecutable(closed);
    if (enters && (!Files.exists(path) || Files.isReadable(path))) {
      return Optional.empty();
    }
    String remedy = "Run as its owner, or grant this user access.";
    try {
      if (hasModes(closed)) {
        PosixFileAttributes rights = Files.readAttributes(closed, PosixFileAttributes.class);
        remedy =
            ("It belongs to user %1$s and group %2$s, with the mode %3$s. Run as user %1$s, or"
                    + " as a member of that group if it has access.")
                .formatted(
                    rights.owner().getName(),
                    rights.group().getName(),
                    PosixFilePermissions.toString(rights.permissions()));
      }
    } catch (IOException e) {
      log.debug("Cannot read the owner of {}", closed, e);
    }
    return Optional.of(
        "Permission denied: this user may not read %s. %s".formatted(closed, remedy));
  }

  /** Throws the {@link #denial}, if there is one. */
  public static void requireReadable(Path path) {
    denial(path)
        .ifPresent(text -> {
          throw TargetChecks.refusal(text);
        });
  }

  /** Creates a file, which must not exist, that only its owner can read. */
  public static Path createFile(Path file) throws IOException {
    return Files.createFile(file, mode(file, "rw-------"));
  }

  private static void createDirectory(Path directory) throws IOException {
    Files.createDirectory(directory, mode(directory, "rwxrwx---"));
  }

  /**
   * Closes the directory of a new store to other users. Refuses it if that fails although a
   * subdirectory would be private. Where the mount decides all modes, no choice of path helps.
   */
  static void requirePrivate(Path directory) throws IOException {
    if (!hasModes(directory)) {
      return;
    }
    withdraw(directory, OTHERS);
    for (Path at = directory.toRealPath(); at != null; at = at.getParent()) {
      if ((mode(at) & ENTER) == 0) {
        return;
      }
    }
    Path probe = Files.createTempDirectory(directory, "levee.probe.");
    boolean modesWork = (mode(probe) & OTHERS) == 0;
    Files.delete(probe);
    if (modesWork) {
      throw TargetChecks.refusal(
          ("Every user could read a new store in %1$s, and only its owner %2$s can change that."
                  + " Use a new directory inside it, or run as %2$s: chmod o-rwx %1$s")
              .formatted(directory, Files.getOwner(directory).getName()));
    }
    log.warn(
        "Every user can read the new store in {}, because its mount ignores file modes. Restrict the mount, for example with dir_mode=0770.",
        directory);
  }

  /** Creates the directory if it is missing. Returns whether it is empty and has a mode. */
  private static boolean claim(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      Path parent = directory.toAbsolutePath().getParent();
      if (parent != null && !Files.isDirectory(parent)) {
        Files.createDirectories(parent);
      }
      try {
        createDirectory(directory);
      } catch (FileAlreadyExistsException e) {
        if (!Files.isDirectory(directory)) { // otherwise another process has just created it
          throw e;
        }
      }
    }
    return hasModes(directory) && TargetChecks.entries(directory).isEmpty();
  }

  /** Whether a user who is only in {@code group}, or in none, can reach and read the source. */
  private static boolean canRead(Path source, OptionalInt group) throws IOException {
    // The umask of its writer may have made the content more private than the directory.
    Path sample =
        Stream.ofNullable(source.toFile().list())
            .flatMap(Stream::of)
            .filter(
                n -> n.equals(DirectoryLock.FILE) || ArchiveDirectory.STORE.matcher(n).matches())
            .sorted()
            .findFirst()
            .map(source::resolve)
            .orElse(source);
    boolean readable = (rights(sample, group) & READ) != 0;
    for (Path at = sample.getParent(); at != null; at = at.getParent()) {
      readable &= (rights(at, group) & ENTER) != 0;
    }
    return readable;
  }

  private static int rights(Path path, OptionalInt group) throws IOException {
    return group.equals(OptionalInt.of(group(path))) ? mode(path) >> 3 : mode(path);
  }

  private static int group(Path path) throws IOException {
    return (int) Files.getAttribute(path, "unix:gid");
  }

  /** Works on the number, because a set of permissions would clear the set-group-ID bit. */
  private static void withdraw(Path directory, int rights) throws IOException {
    trySet(directory, "unix:mode", mode(directory) & ~rights);
  }

  /** Returns false if this user, or the mount, does not allow the change. */
  private static boolean trySet(Path path, String attribute, int value) throws IOException {
    try {
      if (!Files.getAttribute(path, attribute).equals(value)) {
        Files.setAttribute(path, attribute, value);
      }
      return true;
    } catch (FileSystemException e) {
      log.debug("Cannot set {} of {}", attribute, path, e);
      return false;
    }
  }

  private static int mode(Path path) throws IOException {
    return (int) Files.getAttribute(path, "unix:mode");
  }

  private static FileAttribute<?>[] mode(Path path, String permissions) {
    return hasModes(path)
        ? new FileAttribute<?>[] {
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
        }
        : new FileAttribute<?>[0];
  }

  private static boolean hasModes(Path path) {
    return path.getFileSystem().supportedFileAttributeViews().contains("unix");
  }
}
