package io.levee.faults.cluster;

import io.levee.faults.history.Finding;
import io.levee.faults.system.Directories;
import io.levee.system.TestBroker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The files that a node sets aside when it heals. They show a heal without the node's reports. */
public final class DamagedFiles {

  private static final String DIRECTORY = "damaged";
  private static final List<String> ONCE_IN_A_SET = List.of("store", "raft", "replica.properties");

  private DamagedFiles() {}

  /** Returns when {@code node} last set files aside, or 0 if it keeps none. */
  public static long setAsideMillis(TestBroker node) {
    return node.directory().resolve(DIRECTORY).toFile().lastModified();
  }

  /** Throws if the node in {@code directory} keeps more than one set. It must not be healing. */
  public static void requireAtMostOneSet(Path directory) throws IOException {
    List<Path> roots;
    try (Stream<Path> files = Files.list(directory)) {
      roots = files.filter(file -> file.getFileName().toString().startsWith(DIRECTORY)).toList();
    }
    if (roots.size() > 1) {
      throw Finding.SPACE_NOT_FREED.failure("A node keeps several sets of damaged files: " + roots);
    }
    for (Path root : roots) {
      List<Path> files = Directories.list(root);
      for (String name : ONCE_IN_A_SET) {
        List<Path> copies = files.stream().filter(file -> file.endsWith(name)).toList();
        if (copies.size() > 1) {
          throw Finding.SPACE_NOT_FREED.failure(
              root + " holds several sets of damaged files: " + copies);
        }
      }
    }
  }
}
