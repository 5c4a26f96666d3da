package io.levee.cli.repair;

import io.levee.leveldb.engine.directory.BrokerLayout;
import io.levee.leveldb.engine.directory.StagedTarget;
import io.levee.leveldb.engine.directory.TargetChecks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * Gives the new directory the layout of the damaged one, so that it can take its place: a broker's
 * directory has the store in a subdirectory, and the broker's name beside it.
 */
final class RepairLayout implements AutoCloseable {

  private final Path source;
  private final StagedTarget target;
  private final Path store;

  private RepairLayout(Path source, StagedTarget target, Path sourceStore) throws IOException {
    this.source = source;
    this.target = target;
    this.store = target.createDirectories().resolve(source.relativize(sourceStore));
  }

  /** Refuses a {@code target} that is not empty, or that is inside {@code source} or a store. */
  static RepairLayout of(Path source, Path sourceStore, Path target) throws IOException {
    Path directory = TargetChecks.resolve(target);
    if (Files.exists(source) && directory.startsWith(source.toRealPath())) {
      throw new IOException(
          "Cannot repair to %s: it is inside %s, which a repair does not change. Choose another directory."
              .formatted(target, source));
    }
    if (Files.isRegularFile(directory) || !TargetChecks.entries(directory).isEmpty()) {
      throw new IOException(
          "Cannot repair to %s: it is not an empty directory. Choose another one, or empty it."
              .formatted(target));
    }
    StagedTarget staged = StagedTarget.at(target);
    // The repair itself reports a missing source.
    return new RepairLayout(
        source, Files.exists(sourceStore) ? staged.copyOf(sourceStore) : staged, sourceStore);
  }

  /** Where the new store goes. */
  Path store() {
    return store;
  }

  /** Copies the broker's name. The store is usable without it. */
  void complete(Consumer<String> warnings) {
    Path name = source.resolve(BrokerLayout.NAME_FILE);
    if (!store.equals(target.path()) && Files.isRegularFile(name)) {
      try {
        Files.copy(name, target.path().resolve(BrokerLayout.NAME_FILE));
      } catch (IOException e) {
        warnings.accept("Cannot copy the broker's name from " + name + ": " + e);
      }
    }
  }

  /** After a failure, removes the directory that was created for the store. */
  @Override
  public void close() throws IOException {
    target.close();
  }
}
