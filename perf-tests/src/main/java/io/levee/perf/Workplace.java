package io.levee.perf;

import io.levee.leveldb.engine.directory.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A directory for the stores of one run, on a disk where an fsync is real. */
final class Workplace implements AutoCloseable {

  private final Path root;
  private int count;

  private Workplace(Path root) {
    this.root = root;
  }

  /**
   * Creates a directory in {@code parent}. Refuses an in-memory file system, whose syncs are free.
   */
  static Workplace below(Path parent) throws IOException {
    Files.createDirectories(parent);
    String kind = Files.getFileStore(parent).type();
    if (kind.equals("tmpfs") || kind.equals("ramfs")) {
      throw new IOException(
          parent.toAbsolutePath()
              + " is in memory ("
              + kind
              + "); set --dir to a directory on a disk");
    }
    return new Workplace(Files.createTempDirectory(parent, "run-"));
  }

  /** Returns the path of a directory with that name, which does not exist yet. */
  Path fresh(String name) {
    return root.resolve(name + "-" + ++count);
  }

  @Override
  public void close() throws IOException {
    DurableFiles.deleteTree(root);
  }
}
