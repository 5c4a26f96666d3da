package io.levee.cli.repair;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Gives the new directory the layout of the damaged one, so that it can take its place: a broker's
 * directory has the store in a subdirectory, and the broker's name beside it.
 */
final class RepairLayout implements AutoCloseable {

  private static final String BROKER_NAME = "broker";

  private final Path source;
  private final Path target;
  private final Path store;
  private final boolean existed;

  private RepairLayout(Path source, Path target, Path store) {
    this.source = source;
    this.target = target;
    this.store = store;
    this.existed = Files.exists(target);
  }

  /** Refuses a {@code target} that is not empty, or that is inside {@code source}. */
  static RepairLayout of(Path source, Path sourceStore, Path target) throws IOException {
    if (Files.exists(source) && resolved(target).startsWith(source.toRealPath())) {
      throw new IOException(
          "Cannot repair to %s: it is inside %s, which a repair does not change. Choose another directory."
              .formatted(target, source));
    }
    if (Files.exists(target) && !isEmptyDirectory(target)) {
      throw new IOException(
          "Cannot repair to %s: it is not an empty directory. Choose another one, or empty it."
              .formatted(target));
    }
    return new RepairLayout(source, target, target.resolve(source.relativize(sourceStore)));
  }

  /** Where the new store goes. */
  Path store() {
    return store;
  }

  /** Copies the broker's name. The store is usable without it. */
  void complete(Consumer<String> warnings) {
    Path name = source.resolve(BROKER_NAME);
    if (!store.equals(target) && Files.isRegularFile(name)) {
      try {
        Files.copy(name, target.resolve(BROKER_NAME));
      } catch (IOException e) {
        warnings.accept("Cannot copy the broker's name from " + name + ": " + e);
      }
    }
  }

  /** After a failure, removes the directory that was created for the store. */
  @Override
  public void close() throws IOException {
    if (!existed && isEmptyDirectory(target)) {
      Files.delete(target);
    }
  }

  private static boolean isEmptyDirectory(Path path) throws IOException {
    if (!Files.isDirectory(path)) {
      return false;
    }
    try (Stream<Path> files = Files.list(path)) {
      return files.allMatch(file -> file.endsWith("lost+found"));
    }
  }

  /** The real path that {@code path} has or will have. */
  private static Path resolved(Path path) throws IOException {
    Path absolute = path.toAbsolutePath();
    return Files.exists(absolute) || absolute.getParent() == null
        ? absolute.toRealPath()
        : resolved(absolute.getParent()).resolve(absolute.getFileName()).normalize();
  }
}
