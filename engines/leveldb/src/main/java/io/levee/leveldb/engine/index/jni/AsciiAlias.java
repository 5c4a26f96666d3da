package io.levee.leveldb.engine.index.jni;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardOpenOption.READ;

import io.levee.engine.IndexType;
import io.levee.leveldb.engine.directory.FileSystemSupport;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;

/**
 * An ASCII path to a directory whose own path does not survive JNI. LevelDB receives paths in
 * modified UTF-8, which differs from the file system's bytes for supplementary characters, and for
 * all non-ASCII characters if the platform's encoding is not UTF-8. So does RocksDB, except on
 * Windows, where it decodes them correctly.
 */
public final class AsciiAlias implements AutoCloseable {

  private static final Path DESCRIPTORS = Path.of("/proc/self/fd");
  private static final Path DESCRIPTOR_INFO = Path.of("/proc/self/fdinfo");
  private static final char UNDECODABLE = 0xFFFD;

  /** If a leaked handle were garbage collected, its number could come to name another directory. */
  private static final Set<FileChannel> HELD = ConcurrentHashMap.newKeySet();

  private final Path path;
  private final Closeable release;

  private AsciiAlias(Path path, Closeable release) {
    this.path = path;
    this.release = release;
  }

  public static boolean isNeeded(Path path, IndexType type) {
    return !(FileSystemSupport.WINDOWS && type == IndexType.ROCKSDB) && isNeeded(path);
  }

  private static boolean isNeeded(Path path) {
    return isNeeded(path.toString(), System.getProperty("sun.jnu.encoding"));
  }

  static boolean isNeeded(String path, String platformEncoding) {
    boolean utf8 = "UTF-8".equalsIgnoreCase(platformEncoding);
    for (int i = 0; i < path.length(); i++) {
      char c = path.charAt(i);
      if (c > 0x7F && (!utf8 || Character.isSurrogate(c) || c == UNDECODABLE)) {
        return true;
      }
    }
    return false;
  }

  /** Prefers a file descriptor or a short name, which no cleaner of temporary files can remove. */
  public static AsciiAlias of(Path directory) throws IOException {
    Optional<AsciiAlias> alias;
    if (FileSystemSupport.WINDOWS) {
      alias = ShortNames.asciiPath(directory).map(path -> new AsciiAlias(path, () -> {}));
    } else {
      alias = Files.isDirectory(DESCRIPTOR_INFO) ? descriptor(directory) : Optional.empty();
    }
    return alias.isPresent() ? alias.get() : symbolicLink(directory);
  }

  /** A link in a temporary directory that only this user can change. */
  static AsciiAlias symbolicLink(Path directory) throws IOException {
    Path parent = Files.createTempDirectory("levee-alias");
    Path link = parent.resolve("store");
    AsciiAlias alias =
        new AsciiAlias(
            link,
            () -> {
              Files.deleteIfExists(link);
              Files.deleteIfExists(parent);
            });
    if (isNeeded(parent)) {
      alias.close();
      throw unusable("java.io.tmpdir, where a link to it would be, is not an ASCII path either");
    }
    if (!FileSystemSupport.trySymbolicLink(link, directory.toAbsolutePath())
        || !Files.isDirectory(link)) {
      alias.close();
      throw unusable("this user cannot create a symbolic link to it in " + parent.getParent());
    }
    return alias;
  }

  private static IOException unusable(String reason) {
    return new IOException(
        FileSystemSupport.WINDOWS
            ? "LevelDB cannot open a non-ASCII path on Windows, this one has no ASCII 8.3 name, and "
                + reason
                + "; use an ASCII path, or RocksDB ('levee convert' changes an existing store)"
            : "the index cannot open this non-ASCII path, and " + reason + "; use an ASCII path");
  }

  public Path path() {
    return path;
  }

  @Override
  public void close() throws IOException {
    release.close();
  }

  /**
   * Java does not reveal descriptor numbers, and other threads may have the same directory open. A
   * random file position identifies our descriptor.
   */
  private static Optional<AsciiAlias> descriptor(Path directory) throws IOException {
    FileChannel handle = FileChannel.open(directory, READ);
    boolean interrupted = Thread.interrupted(); // it would close the channel
    try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(DESCRIPTORS)) {
      long position = ThreadLocalRandom.current().nextLong(1 << 20, 1 << 30);
      handle.position(position);
      for (Path descriptor : descriptors) {
        if (matches(descriptor, directory, position)) {
          HELD.add(handle);
          return Optional.of(new AsciiAlias(descriptor, () -> release(handle)));
        }
      }
      return Optional.empty();
    } catch (IOException e) {
      return Optional.empty(); // this file system cannot seek in a directory
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
      if (!HELD.contains(handle)) {
        handle.close();
      }
    }
  }

  private static void release(FileChannel handle) throws IOException {
    HELD.remove(handle);
    handle.close();
  }

  private static boolean matches(Path descriptor, Path directory, long position) {
    try {
      String info = Files.readString(DESCRIPTOR_INFO.resolve(descriptor.getFileName()));
      return info.startsWith("pos:\t" + position + "\n") && Files.isSameFile(descriptor, directory);
    } catch (IOException e) {
      return false; // another thread has closed it
    }
  }

  /**
   * The 8.3 names, such as {@code DONNES~1}, that most Windows volumes keep beside the long ones.
   * Java has no API for them, so they are read from {@code dir /x}.
   */
  static final class ShortNames {

    private static final Pattern SHORT_NAME =
        Pattern.compile("[\\p{Graph}&&[^\\\\/:*?\"<>|]]*~[\\p{Graph}&&[^\\\\/:*?\"<>|]]+");

    private ShortNames() {}

    /** Returns {@code directory} with a short name for each non-ASCII one, if all have one. */
    static Optional<Path> asciiPath(Path directory) throws IOException {
      Path real = directory.toRealPath();
      Path ascii = real.getRoot();
      for (Path name : real) {
        Path next = ascii.resolve(name);
        Optional<Path> usable = isAscii(name) ? Optional.of(next) : find(next, list(next));
        if (usable.isEmpty()) {
          return usable;
        }
        ascii = usable.get();
      }
      return Optional.of(ascii).filter(ShortNames::isAscii); // the root may name a share
    }

    /** The layout of a listing depends on the language, so each likely word in it is tried. */
    static Optional<Path> find(Path directory, String listing) throws IOException {
      for (String word : listing.split("\\s+", -1)) {
        if (SHORT_NAME.matcher(word).matches()) {
          Path candidate = directory.resolveSibling(word);
          if (Files.isDirectory(candidate) && Files.isSameFile(candidate, directory)) {
            return Optional.of(candidate);
          }
        }
      }
      return Optional.empty();
    }

    private static String list(Path directory) throws IOException {
      String shell = System.getenv().getOrDefault("ComSpec", "cmd.exe");
      // Inside quotes, the value of a variable is not interpreted.
      ProcessBuilder dir =
          new ProcessBuilder(shell, "/d", "/v:off", "/c", "dir /x /ad \"%LEVEE_PATTERN%\"");
      dir.environment().put("LEVEE_PATTERN", directory + "*");
      dir.environment().remove("DIRCMD");
      Process process = dir.redirectErrorStream(true).start();
      process.getOutputStream().close();
      try (InputStream listing = process.getInputStream()) {
        return new String(listing.readAllBytes(), ISO_8859_1);
      }
    }

    private static boolean isAscii(Path path) {
      return path.toString().chars().allMatch(c -> c < 0x80);
    }
  }
}
