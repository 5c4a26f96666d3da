package io.levee.ratis.directory;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import io.levee.leveldb.engine.directory.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;

/** File operations that survive a power cut. */
public final class FileTrees {

  private FileTrees() {}

  /** Replaces {@code file} atomically. */
  static void write(Path file, byte[] content) throws IOException {
    Path temporary = file.resolveSibling(file.getFileName() + ".new");
    Files.write(temporary, content);
    DurableFiles.sync(temporary);
    move(temporary, file);
  }

  static void move(Path from, Path to) throws IOException {
    Files.move(from, to, ATOMIC_MOVE);
    DurableFiles.sync(to.getParent());
    if (!from.getParent().equals(to.getParent())) {
      DurableFiles.sync(from.getParent());
    }
  }

  /** Deletes {@code root} with all that it contains, if it exists. */
  public static void delete(Path root) throws IOException {
    if (Files.exists(root, LinkOption.NOFOLLOW_LINKS)) {
      DurableFiles.deleteTree(root);
      DurableFiles.sync(root.getParent());
    }
  }

  /** Empty if {@code directory} does not exist. */
  static List<Path> list(Path directory) throws IOException {
    return Files.isDirectory(directory) ? DurableFiles.list(directory) : List.of();
  }
}
