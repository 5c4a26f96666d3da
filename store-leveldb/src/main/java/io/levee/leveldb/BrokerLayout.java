package io.levee.leveldb;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * What a backup knows of a broker's directory: the store is in {@code store}, and beside it are the
 * broker's name in {@code broker} and its lock in {@code lock}.
 */
final class BrokerLayout {

  static final String STORE = "store";
  static final String NAME_FILE = "broker";

  private BrokerLayout() {}

  /** The directory of the store itself. */
  static Path storeIn(Path directory) {
    return Files.isDirectory(directory.resolve(STORE)) ? directory.resolve(STORE) : directory;
  }

  /** Whether {@code directory}, which may be missing, is where a broker keeps its store. */
  static boolean isBrokersStore(Path directory) {
    Path store = directory.toAbsolutePath().normalize();
    return store.endsWith(STORE)
        && (Files.exists(store.resolveSibling(NAME_FILE))
            || Files.exists(store.resolveSibling("lock")));
  }

  /**
   * Present if {@code directory} is a broker's or its store; the name is empty if none is noted.
   */
  static Optional<String> brokerOf(Path directory) throws IOException {
    Path store = storeIn(directory);
    if (store.equals(directory) && !isBrokersStore(store)) {
      return Optional.empty();
    }
    Path file = store.toAbsolutePath().normalize().resolveSibling(NAME_FILE);
    return Optional.of(
        Files.isRegularFile(file)
            ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8).strip()
            : "");
  }
}
