package io.levee.faults.cluster;

import io.levee.faults.history.Finding;
import io.levee.faults.system.Directories;
import io.levee.system.TestBroker;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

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
    List<Path> roots =
        Directories.children(directory).stream()
            .filter(file -> file.getFileName().toString().startsWith(DIRECTORY))
            .toList();
    Finding.SPACE_NOT_FREED.unless(roots.size() <= 1, "Several sets of damaged files: " + roots);
    for (Path root : roots) {
      List<Path> files = Directories.list(root);
      for (String name : ONCE_IN_A_SET) {
        List<Path> copies = files.stream().filter(file -> file.endsWith(name)).toList();
        Finding.SPACE_NOT_FREED.unless(copies.size() <= 1, root + " holds several sets: " + copies);
      }
    }
  }
}
