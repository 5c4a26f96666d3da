package io.levee.leveldb.engine.index.jni;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.engine.IndexType;
import io.levee.engine.spi.DatabaseProvider;
import io.levee.leveldb.engine.directory.DirectoryLock;
import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.leveldb.engine.directory.FileSystemSupport;
import io.levee.leveldb.engine.directory.Mount;
import io.levee.leveldb.engine.directory.TargetChecks;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses where a native library is unpacked. The owner of a store could swap a library in it, so
 * for another user's store it is loaded from a private temporary directory. The same goes for a
 * network mount, where a page of the library that cannot be read would crash the JVM.
 */
final class NativeDirectory {

  private static final Logger log = LoggerFactory.getLogger(NativeDirectory.class);

  private static final String IN_STORE = "levee.native";
  private static final String PROPERTY = "levee.native.dir";
  private static final String PRIVATE_PREFIX = "levee-native-";

  /** Far longer than unpacking takes. A process id would mean nothing in another container. */
  private static final Duration ABANDONED_AFTER = Duration.ofHours(1);

  private NativeDirectory() {}

  /** Loads the library from {@code directory}, unless that is in another user's store. */
  static void load(DatabaseProvider provider, Path directory) throws IOException {
    boolean movable = isDefault(provider.type(), directory);
    Optional<Path> foreign = movable ? firstForeign(directory.toAbsolutePath()) : Optional.empty();
    Path temporary = Path.of(System.getProperty("java.io.tmpdir")).toAbsolutePath();
    boolean unnameable = movable && !canName(directory);
    if (foreign.isEmpty() && !unnameable) {
      if (!(movable && loadedOffNetwork(provider, directory, temporary))) {
        loadShared(provider, directory);
      }
      return;
    }
    String reason =
        "%s, so the native library is unpacked in %s"
            .formatted(
                foreign
                    .map(path -> path + " belongs to another user")
                    .orElse(directory + " has letters outside the system's code page"),
                temporary);
    try {
      loadPrivately(provider, temporary);
    } catch (EngineException e) {
      throw new EngineException(e.code(), reason + ": " + e.detail(), e);
    } catch (IOException e) {
      throw new EngineException(
          Code.NATIVE_LIBRARY,
          "%s, which failed (%s); set -D%s to a directory that only this user can write"
              .formatted(reason, e, PROPERTY),
          e);
    }
  }

  /**
   * The JVM binds a library's file to one class loader, so a redeployed application needs a copy.
   * leveldbjni makes that by itself.
   */
  private static void loadShared(DatabaseProvider provider, Path directory) throws IOException {
    try {
      loadFrom(provider, directory);
    } catch (EngineException e) {
      if (provider.type() == IndexType.LEVELDB || !e.detail().contains("in another classloader")) {
        throw e;
      }
      loadPrivately(provider, directory);
    }
  }

  private static void loadFrom(DatabaseProvider provider, Path directory) throws IOException {
    if (!canName(directory)) {
      throw new EngineException(
          Code.NATIVE_LIBRARY,
          ("Java cannot load a library from %s, which has letters outside the system's code page;"
                  + " set -D%s to an ASCII path")
              .formatted(directory, PROPERTY));
    }
    provider.loadLibrary(directory);
  }

  /** On Windows the JVM passes a library's path in the system's code page. */
  private static boolean canName(Path directory) {
    return !FileSystemSupport.WINDOWS
        || Charset.forName(System.getProperty("sun.jnu.encoding"))
            .newEncoder()
            .canEncode(directory.toAbsolutePath().toString());
  }

  private static boolean loadedOffNetwork(DatabaseProvider provider, Path directory, Path temporary)
      throws IOException {
    // Windows cannot delete a loaded library, so each start would leave a copy.
    if (FileSystemSupport.WINDOWS || !Mount.of(directory).isNetwork()) {
      return false;
    }
    try {
      loadPrivately(provider, temporary);
      return true;
    } catch (EngineException | IOException e) {
      log.debug("Cannot load the native library from {}, so {} is used", temporary, directory, e);
      return false;
    }
  }

  private static boolean isDefault(IndexType type, Path directory) {
    return directory.endsWith(IN_STORE)
        && System.getProperty(PROPERTY) == null
        && (type != IndexType.LEVELDB || System.getProperty(NativeLibrary.PATH_PROPERTY) == null);
  }

  private static Optional<Path> firstForeign(Path directory) throws IOException {
    if (!directory.getFileSystem().supportedFileAttributeViews().contains("unix")) {
      return Optional.empty();
    }
    ProcessUser user = ProcessUser.current();
    Path store = directory.getParent();
    // The lock file tells the owner of a store whose directory is a mount point of root's.
    List<Path> paths =
        new ArrayList<>(List.of(store, store.resolve(DirectoryLock.FILE), directory));
    Path real = TargetChecks.resolve(store);
    paths.add(real);
    if (user.isRoot()) {
      // Root also creates stores for other users, inside directories that those users control.
      Stream.of(store, real)
          .flatMap(start -> Stream.iterate(start, Objects::nonNull, Path::getParent))
          .forEach(paths::add);
    }
    for (Path path : paths) {
      if (Files.exists(path, NOFOLLOW_LINKS) && !user.trustsOwnerOf(path)) {
        return Optional.of(path);
      }
    }
    return Optional.empty();
  }

  private static void loadPrivately(DatabaseProvider provider, Path temporary) throws IOException {
    Path directory = Files.createTempDirectory(temporary, PRIVATE_PREFIX); // mode 0700
    try {
      deleteAbandoned(temporary, PRIVATE_PREFIX + "[0-9]*");
      loadFrom(provider, directory);
    } finally {
      delete(directory); // a loaded library stays mapped
    }
  }

  /** Deletes what this user's processes left when they were killed while they unpacked. */
  static void deleteAbandoned(Path directory, String glob) {
    Instant limit = Instant.now().minus(ABANDONED_AFTER);
    try (DirectoryStream<Path> found = Files.newDirectoryStream(directory, glob)) {
      for (Path path : found) {
        if (Files.getLastModifiedTime(path, NOFOLLOW_LINKS).toInstant().isBefore(limit)
            && ProcessUser.current().owns(path)) {
          delete(path);
        }
      }
    } catch (IOException | DirectoryIteratorException e) {
      log.debug("Cannot look for abandoned copies of a native library in {}", directory, e);
    }
  }

  private static void delete(Path path) {
    try {
      DurableFiles.deleteTree(path);
    } catch (IOException e) {
      if (FileSystemSupport.WINDOWS) {
        log.debug("{} holds a loaded library, so a later start deletes it", path, e);
      } else {
        log.warn("Cannot delete {}, a temporary copy of a native library: {}", path, e.toString());
      }
    }
  }

  /**
   * The user that this process runs as. A symbolic link counts as a file with an owner of its own.
   *
   * @param id the effective user id on Linux, where a container's user may have no name
   */
  private record ProcessUser(Optional<Integer> id, String name) {

    private static final Path STATUS = Path.of("/proc/self/status");

    static ProcessUser current() throws IOException {
      Optional<Integer> id =
          Files.isReadable(STATUS)
              ? Files.readAllLines(STATUS, ISO_8859_1).stream()
                  .filter(line -> line.startsWith("Uid:"))
                  .map(line -> Integer.parseUnsignedInt(line.split("\\s+", -1)[2]))
                  .findFirst()
              : Optional.empty();
      return new ProcessUser(id, System.getProperty("user.name"));
    }

    boolean isRoot() {
      return id.map(known -> known == 0).orElse("root".equals(name));
    }

    boolean owns(Path path) throws IOException {
      if (id.isPresent()) {
        return id.get() == ownerId(path);
      }
      String owner = Files.getOwner(path, NOFOLLOW_LINKS).getName();
      return owner.equals(name) || owner.endsWith("\\" + name); // Windows adds the domain
    }

    /** Whether the owner is this user or root, who can run code as this user anyway. */
    boolean trustsOwnerOf(Path path) throws IOException {
      return ownerId(path) == 0 || owns(path);
    }

    private static int ownerId(Path path) throws IOException {
      return (int) Files.getAttribute(path, "unix:uid", NOFOLLOW_LINKS);
    }
  }
}
