package io.levee.activemq.migration;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.access.BrokerLock;
import io.levee.leveldb.engine.directory.BrokerLayout;
import io.levee.leveldb.engine.directory.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.store.PersistenceAdapter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A copy to which no client has committed, so that its source is still current. For that time the
 * file {@value #FILE} is beside the store. Its lines are the source's checksum and, for KahaDB, its
 * directories.
 */
public final class UnusedCopy {

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);
  private static final String FILE = "migrated-from";

  private final Path storeDirectory;
  private final Path file;

  public UnusedCopy(Path storeDirectory) {
    this.storeDirectory = storeDirectory;
    this.file = storeDirectory.resolveSibling(FILE);
  }

  public boolean exists() {
    return Files.exists(file);
  }

  /** Call before the store notes that the copy is complete. */
  void begin(String checksum, List<Path> directories) throws IOException {
    List<String> lines = new ArrayList<>(List.of(checksum));
    directories.forEach(directory -> lines.add(directory.toString()));
    DurableFiles.sync(Files.write(file, lines));
    DurableFiles.sync(file.getParent());
  }

  public void end() throws IOException {
    if (Files.deleteIfExists(file)) {
      DurableFiles.sync(file.getParent());
    }
  }

  /** Whether a broker has gone back to {@code former}, the source of this copy. */
  public boolean isOutdatedBy(PersistenceAdapter former, BrokerService broker) {
    if (!exists()) {
      return false;
    }
    try (FormerSource source = StoreCopy.sourceOf(former, broker)) {
      Optional<String> checksum = Files.readAllLines(file).stream().findFirst();
      return checksum.isPresent()
          && source.exists()
          && !source.isRetired()
          && source.marked().equals(checksum)
          && !source.isStill(checksum.get());
    } catch (IOException e) { // the migration looks at the source next, and reports that
      LOG.debug("Cannot compare the copy in {} with its source", storeDirectory, e);
      return false;
    }
  }

  /** Retires the source if {@code copyFrom} no longer names it. {@code broker} may be null. */
  public void retireSource(BrokerService broker) throws IOException {
    if (!exists()) {
      return;
    }
    List<String> lines = Files.readAllLines(file);
    if (lines.size() < 2) {
      throw refusal("is not retired", "with retireCopyFrom=true for one start");
    }
    List<Path> paths = lines.stream().skip(1).map(Path::of).toList();
    FormerDirectory source = new FormerDirectory(paths.get(0), paths.subList(1, paths.size()));
    if (!source.isUsed()) {
      LOG.warn("Cannot retire the copied store: {} is gone. Start no broker on it.", source.path());
    } else if (!JournalBlocker.isBlocked(source.path())) {
      BrokerLock lock = BrokerLock.take(source.path().toFile());
      try (lock) {
        if (!source.isStill(lines.get(0))) {
          throw refusal("was used after the copy", "to copy " + source.path() + " again");
        }
        JournalBlocker.block(source, storeDirectory);
      }
      LOG.info("Retired {}. No broker can start on it.", source.path());
    }
    JournalBlocker.blockOthers(broker, storeDirectory);
    end();
  }

  private IOException refusal(String state, String purpose) {
    return new IOException(
        ("The store in %s is a copy of a store that %s. Put copyFrom back, %s. To leave that store"
                + " as it is, set retireCopyFrom=false.")
            .formatted(storeDirectory, state, purpose));
  }

  /** Whether {@code former} was written by a rollback, and holds the current messages. */
  public static boolean isRollback(PersistenceAdapter former) throws IOException {
    if (!StoreCopy.isKahaDb(former)) {
      return false;
    }
    Path root = former.getDirectory().toPath();
    return Files.exists(root.resolve(BrokerLayout.EXPORTED_FROM_FILE))
        && !JournalBlocker.isBlocked(root)
        && new FormerDirectory(root).isUsed()
        && new FormerDirectory(root).target().isEmpty();
  }
}
