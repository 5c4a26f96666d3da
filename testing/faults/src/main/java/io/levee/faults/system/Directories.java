package io.levee.faults.system;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/** Operations on directory trees. None follows symbolic links. */
public final class Directories {

  private static final Path SHARED_MEMORY = Path.of("/dev/shm");

  private Directories() {}

  /** Creates a directory on a tmpfs, where syncs cost no time, or else in {@code fallback}. */
  public static Path createInMemory(Path fallback) throws IOException {
    if (Files.isWritable(SHARED_MEMORY)
        && Files.getFileStore(SHARED_MEMORY).getUsableSpace() >= 1L << 30) {
      Path directory = Files.createTempDirectory(SHARED_MEMORY, "levee-faults-");
      // A store loads its native library from its own directory, which noexec prevents.
      Path probe = Files.createFile(directory.resolve("probe"));
      if (probe.toFile().setExecutable(true) && Files.isExecutable(probe)) {
        return directory;
      }
      delete(directory);
    }
    return Files.createTempDirectory(fallback, "memory-");
  }

  /** Everything below {@code root} as relative paths, parents first. */
  public static List<Path> list(Path root) throws IOException {
    try (Stream<Path> paths = Files.walk(root)) {
      return paths.skip(1).map(root::relativize).sorted().toList();
    }
  }

  /** The sorted entries of a directory. There are none if it is missing or a file. */
  public static List<Path> children(Path directory) throws IOException {
    try (Stream<Path> paths = Files.list(directory)) {
      return paths.sorted().toList();
    } catch (NoSuchFileException | NotDirectoryException none) {
      return List.of();
    }
  }

  /** The regular files below {@code root} as relative paths. Others may change them meanwhile. */
  public static List<Path> files(Path root) throws IOException {
    List<Path> files = new ArrayList<>();
    for (Path child : children(root)) {
      if (Files.isDirectory(child, NOFOLLOW_LINKS)) {
        files(child).forEach(file -> files.add(child.getFileName().resolve(file)));
      } else {
        files.add(child.getFileName());
      }
    }
    return files;
  }

  /** Replaces {@code target} with a copy of {@code source}, or deletes it if there is none. */
  public static void copy(Path source, Path target) throws IOException {
    delete(target);
    if (Files.exists(source)) {
      Files.createDirectories(target);
      for (Path path : list(source)) {
        Files.copy(source.resolve(path), target.resolve(path), NOFOLLOW_LINKS);
      }
    }
  }

  /** Deletes {@code root} and everything below it, if it exists. */
  public static void delete(Path root) throws IOException {
    if (Files.exists(root, NOFOLLOW_LINKS)) {
      try (Stream<Path> paths = Files.walk(root)) {
        for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(path);
        }
      }
    }
  }

  public static void unzip(Path archive, Path target) throws IOException {
    Files.createDirectories(target);
    try (FileSystem zip = FileSystems.newFileSystem(archive)) {
      Path root = zip.getPath("/");
      for (Path path : list(root)) {
        Files.copy(root.resolve(path), target.resolve(path.toString()));
      }
    }
  }

  /** Stands for the content of a file. */
  public static String fingerprint(Path file) throws IOException {
    CRC32 crc = new CRC32(); // some damage is made to pass a CRC-32C
    crc.update(Files.readAllBytes(file));
    return Files.size(file) + ":" + crc.getValue();
  }

  /** The fingerprint of each file by relative path. Directories and links have an empty one. */
  public static Map<String, String> fingerprints(Path root) throws IOException {
    Map<String, String> fingerprints = new TreeMap<>();
    for (Path path : list(root)) {
      Path file = root.resolve(path);
      boolean regular = Files.isRegularFile(file, NOFOLLOW_LINKS);
      fingerprints.put(path.toString(), regular ? fingerprint(file) : "");
    }
    return fingerprints;
  }
}
