package io.levee.rocksdb;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;

/**
 * Unpacks RocksDB's native library once into a given directory, and loads it from there. RocksDB's
 * own loader writes a new 19 MB copy to the temporary directory at every start, which a killed
 * process leaves behind.
 */
final class RocksDbLibrary {

  private static final int BUFFER_BYTES = 64 << 10;

  private RocksDbLibrary() {}

  static void loadFrom(Path directory) throws IOException {
    try {
      URL library = resource();
      // The name that RocksDB.loadLibrary(List) looks for differs from the one in the jar.
      Path file = directory.resolve(Environment.getJniLibraryFileName("rocksdbjni"));
      if (!isCopy(file, library)) {
        unpack(library, file);
      }
      RocksDB.loadLibrary(List.of(directory.toAbsolutePath().toString()));
    } catch (UnsatisfiedLinkError | UnsupportedOperationException e) {
      throw new EngineException(
          Code.NATIVE_LIBRARY,
          "the native library in %s cannot be loaded on %s: %s"
              .formatted(directory, machine(), e.getMessage()),
          e);
    }
  }

  private static URL resource() {
    String name = Environment.getJniLibraryFileName("rocksdb");
    URL library = RocksDB.class.getClassLoader().getResource(name);
    if (library == null) {
      throw new EngineException(
          Code.NATIVE_LIBRARY,
          "rocksdbjni has no " + name + " for " + machine() + "; use its jar for all platforms");
    }
    return library;
  }

  private static boolean isCopy(Path file, URL library) throws IOException {
    if (!Files.isRegularFile(file)) {
      return false;
    }
    try (InputStream expected = library.openStream();
        InputStream found = Files.newInputStream(file)) {
      byte[] part;
      do {
        part = expected.readNBytes(BUFFER_BYTES);
        if (!Arrays.equals(part, found.readNBytes(BUFFER_BYTES))) {
          return false;
        }
      } while (part.length > 0);
      return true;
    }
  }

  /** Replaces the file by a rename, because another process may have the old one mapped. */
  private static void unpack(URL library, Path file) throws IOException {
    Path directory = Files.createDirectories(file.getParent());
    deleteAbandonedCopies(directory, file.getFileName() + ".");
    Path unfinished = Path.of(file + "." + ProcessHandle.current().pid());
    try (InputStream in = library.openStream()) {
      Files.copy(in, unfinished);
      Files.move(unfinished, file, ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(unfinished);
    }
  }

  /** A process that is killed while it unpacks leaves a copy whose name ends in its id. */
  private static void deleteAbandonedCopies(Path directory, String prefix) throws IOException {
    try (DirectoryStream<Path> copies = Files.newDirectoryStream(directory, prefix + "*")) {
      for (Path copy : copies) {
        String pid = copy.getFileName().toString().substring(prefix.length());
        if (pid.matches("\\d{1,18}") && !isOtherProcess(Long.parseLong(pid))) {
          Files.deleteIfExists(copy);
        }
      }
    }
  }

  private static boolean isOtherProcess(long pid) {
    return pid != ProcessHandle.current().pid() && ProcessHandle.of(pid).isPresent();
  }

  private static String machine() {
    return "os.name=" + System.getProperty("os.name") + " os.arch=" + System.getProperty("os.arch");
  }
}
