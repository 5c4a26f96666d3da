package io.levee.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Lists directory trees, to show that a command did not write. */
public final class FileTree {

  private FileTree() {}

  /** {@code top} and everything below it. */
  public static List<Path> paths(Path top) throws IOException {
    try (Stream<Path> paths = Files.walk(top)) {
      return paths.toList();
    }
  }

  /** The modification time and a hash of the content of every file and directory. */
  public static Map<Path, String> state(Path top) throws IOException {
    Map<Path, String> state = new TreeMap<>();
    for (Path path : paths(top)) {
      int content = Files.isRegularFile(path) ? Arrays.hashCode(Files.readAllBytes(path)) : 0;
      state.put(path, Files.getLastModifiedTime(path) + " " + content);
    }
    return state;
  }
}
