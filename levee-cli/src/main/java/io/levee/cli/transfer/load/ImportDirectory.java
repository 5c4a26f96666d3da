package io.levee.cli.transfer.load;

import io.levee.cli.transfer.format.Layout;
import io.levee.leveldb.engine.directory.ImportMarker;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds or creates the store directory of an import. Closing removes new directories that stayed
 * empty.
 */
final class ImportDirectory implements Closeable {

  private static final String STORE = "store";

  /** What a broker creates beside its store. */
  private static final Set<String> BROKER_FILES = Set.of("lock", "broker");

  /** What remains if the creation of a store fails or is killed before it writes any data. */
  private static final Pattern LEFTOVERS =
      Pattern.compile("levee\\.(?:lock|native|epoch\\.\\d+)|" + ImportMarker.FILE);

  private final Path directory;
  private final Deque<Path> created = new ArrayDeque<>();

  ImportDirectory(Path directory) throws IOException {
    this.directory = directory;
    if (Files.exists(directory) && !Files.isDirectory(directory)) {
      throw new IOException(
          directory + " is not a directory. The arguments are FILE DIR, in this order.");
    }
    create(directory.toAbsolutePath());
  }

  private void create(Path path) throws IOException {
    if (!Files.isDirectory(path)) {
      create(path.getParent());
      created.push(Files.createDirectory(path));
    }
  }

  /** The directory of the store itself, which is created if it is missing. */
  Path storePath(Layout layout) throws IOException {
    Path ofBroker = directory.resolve(STORE);
    if (Files.isDirectory(ofBroker)) {
      return ofBroker;
    }
    List<String> names = names(directory);
    boolean broker =
        names.isEmpty()
            ? layout == Layout.BROKER && !directory.toRealPath().endsWith(STORE)
            : BROKER_FILES.containsAll(names);
    if (broker) {
      create(ofBroker.toAbsolutePath());
    }
    return broker ? ofBroker : directory;
  }

  /** Whether there is no store yet. */
  static boolean isVacant(Path path) throws IOException {
    return names(path).stream().allMatch(LEFTOVERS.asMatchPredicate());
  }

  static boolean isIgnored(String name) {
    return name.startsWith(".") || name.equals("lost+found");
  }

  private static List<String> names(Path path) throws IOException {
    try (Stream<Path> files = Files.list(path)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> !isIgnored(name))
          .toList();
    }
  }

  @Override
  public void close() throws IOException {
    for (Path path : created) {
      try (Stream<Path> files = Files.list(path)) {
        if (files.findAny().isPresent()) {
          return;
        }
      }
      Files.delete(path);
    }
  }
}
