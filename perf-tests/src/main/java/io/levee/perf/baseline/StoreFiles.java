package io.levee.perf.baseline;

import io.levee.testkit.process.Launcher;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** File system operations on a store's directory that Java has no API for. */
final class StoreFiles {

  private static final int DU_ATTEMPTS = 3;

  private StoreFiles() {}

  /** Allocated blocks, so that preallocated space counts and holes do not. 1 MB is 10^6 bytes. */
  static double allocatedMegabytes(Path directory) throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        String output = Launcher.of("du", "-sk", directory.toAbsolutePath().toString()).run();
        return Long.parseLong(output.substring(0, output.indexOf('\t'))) * 1024 / 1e6;
      } catch (IOException e) {
        // du fails if the open store deletes a file during the scan.
        if (attempt == DU_ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  /** Evicts the files of a closed store, and no others, from the page cache. */
  static void evict(Path directory) throws IOException {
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
