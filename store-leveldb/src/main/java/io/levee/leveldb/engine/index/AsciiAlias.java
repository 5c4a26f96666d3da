package io.levee.leveldb.engine.index;

import static java.nio.file.StandardOpenOption.READ;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;

/**
 * An ASCII path to a directory whose own path does not survive JNI. LevelDB receives paths in
 * modified UTF-8, which differs from the file system's bytes for supplementary characters, and for
 * all non-ASCII characters if the platform's encoding is not UTF-8.
 */
final class AsciiAlias implements AutoCloseable {

  private static final Path DESCRIPTORS = Path.of("/proc/self/fd");
  private static final Path DESCRIPTOR_INFO = Path.of("/proc/self/fdinfo");
  private static final char UNDECODABLE = 0xFFFD;

  /** If a leaked handle were garbage collected, its number could come to name another directory. */
  private static final Set<FileChannel> HELD = ConcurrentHashMap.newKeySet();

  private final Path path;
  private final FileChannel handle; // null for a symbolic link

  private AsciiAlias(Path path, FileChannel handle) {
    this.path = path;
    this.handle = handle;
  }

  static boolean isNeeded(Path path) {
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

  /** Prefers a file descriptor, which no cleaner of temporary files can remove. */
  static AsciiAlias of(Path directory) throws IOException {
    Optional<AsciiAlias> descriptor =
        Files.isDirectory(DESCRIPTOR_INFO) ? descriptor(directory) : Optional.empty();
    return descriptor.isPresent() ? descriptor.get() : symbolicLink(directory);
  }

  /** A link in a temporary directory that only this user can change. */
  static AsciiAlias symbolicLink(Path directory) throws IOException {
    Path parent = Files.createTempDirectory("levee-alias");
    try {
      if (isNeeded(parent)) {
        throw new IOException("java.io.tmpdir is not an ASCII path");
      }
      Path link = Files.createSymbolicLink(parent.resolve("store"), directory.toAbsolutePath());
      return new AsciiAlias(link, null);
    } catch (IOException | UnsupportedOperationException e) {
      Files.delete(parent);
      throw new IOException(
          "LevelDB cannot use this path, and no alias can be created ("
              + e
              + "); use an ASCII path",
          e);
    }
  }

  Path path() {
    return path;
  }

  @Override
  public void close() throws IOException {
    if (handle != null) {
      HELD.remove(handle);
      handle.close();
    } else {
      Files.deleteIfExists(path);
      Files.deleteIfExists(path.getParent());
    }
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
          return Optional.of(new AsciiAlias(descriptor, handle));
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

  private static boolean matches(Path descriptor, Path directory, long position) {
    try {
      String info = Files.readString(DESCRIPTOR_INFO.resolve(descriptor.getFileName()));
      return info.startsWith("pos:\t" + position + "\n") && Files.isSameFile(descriptor, directory);
    } catch (IOException e) {
      return false; // another thread has closed it
    }
  }
}
