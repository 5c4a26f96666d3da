package io.levee.cli.transfer.kahadb;

import io.levee.cli.admin.RootGuard;
import io.levee.leveldb.engine.directory.BrokerLayout;
import io.levee.leveldb.engine.directory.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Keeps brokers from a store whose messages a rollback has copied to KahaDB.
 *
 * @param marker the {@link BrokerLayout#ROLLED_BACK_FILE} beside the store
 */
public record Retirement(Path marker) {

  /** Makes the KahaDB usable, or else leaves none. */
  public interface Commit {
    void run() throws IOException;
  }

  /** For a broker's {@code store}. Fails before the export's work if it could not be retired. */
  public static Retirement of(Path store) throws IOException {
    RootGuard.requireOwn(store);
    // The store may be a link to another disk, and the path may be a link to the store.
    Path named = store.endsWith(BrokerLayout.STORE) ? store : store.toRealPath();
    Path directory = named.toAbsolutePath().getParent().toRealPath();
    if (!Files.isWritable(directory)) {
      throw new IOException(
          ("Cannot retire the Levee store, because %s is not writable. Run the export as the"
                  + " store's owner on a writable mount, or add --trial for a copy that retires"
                  + " nothing.")
              .formatted(directory));
    }
    return new Retirement(directory.resolve(BrokerLayout.ROLLED_BACK_FILE));
  }

  /** The KahaDB directory of an earlier rollback. */
  public Optional<String> earlier() throws IOException {
    return Files.exists(marker) ? Optional.of(Files.readString(marker).strip()) : Optional.empty();
  }

  /**
   * Retires the store and then commits, so that no crash leaves two stores that deliver the same
   * messages. A failure restores the earlier state.
   */
  public void before(Commit commit, Path kahaDb) throws IOException {
    Optional<String> earlier = earlier();
    try {
      write(Optional.of(kahaDb.toString()));
      commit.run();
    } catch (IOException | RuntimeException e) {
      try {
        write(earlier);
      } catch (IOException again) {
        throw new IOException(
            "%s. The store may have stayed retired. %s"
                .formatted(e.getMessage(), again.getMessage()),
            again);
      }
      throw e;
    }
  }

  private void write(Optional<String> kahaDb) throws IOException {
    try {
      if (kahaDb.isPresent()) {
        DurableFiles.sync(Files.writeString(marker, kahaDb.get() + "\n"));
      } else {
        Files.deleteIfExists(marker);
      }
      DurableFiles.sync(marker.getParent());
    } catch (IOException e) {
      throw new IOException(
          "Cannot write %s, which retires the Levee store: %s".formatted(marker, e.getMessage()),
          e);
    }
  }
}
