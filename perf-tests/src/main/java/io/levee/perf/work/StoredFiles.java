package io.levee.perf.work;

import io.levee.testkit.process.Launcher;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Measures a store's directory from outside, also while the store is running. */
public final class StoredFiles {

  private StoredFiles() {}

  /** Returns the size of all files in {@code directory}. Skips files that are deleted meanwhile. */
  public static long bytes(Path directory) throws IOException {
    while (Files.exists(directory)) {
      try (Stream<Path> files = Files.walk(directory)) {
        Set<Object> seen = new HashSet<>();
        return files.mapToLong(file -> sizeOrNothing(file, seen)).sum();
      } catch (UncheckedIOException e) {
        // A directory was deleted before its files could be listed: look again.
      }
    }
    return 0;
  }

  /** A file with several hard links counts once. */
  private static long sizeOrNothing(Path file, Set<Object> seen) {
    try {
      BasicFileAttributes found = Files.readAttributes(file, BasicFileAttributes.class);
      boolean first = found.fileKey() == null || seen.add(found.fileKey());
      return found.isRegularFile() && first ? found.size() : 0;
    } catch (IOException e) {
      return 0;
    }
  }

  /** Evicts the files of a closed store, and no others, from the page cache. */
  public static void evict(Path directory) throws IOException {
    List<Path> files;
    try (Stream<Path> all = Files.walk(directory)) {
      files = all.filter(Files::isRegularFile).toList();
    }
    for (Path file : files) {
      // The kernel does not evict dirty pages.
      try (FileChannel channel = FileChannel.open(file)) {
        channel.force(true);
      }
      Launcher.of("dd", "if=" + file, "iflag=nocache", "count=0", "status=none").run();
    }
  }
}
