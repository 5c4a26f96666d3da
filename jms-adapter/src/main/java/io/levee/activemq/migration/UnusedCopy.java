package io.levee.activemq.migration;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.access.BrokerLock;
import io.levee.leveldb.engine.directory.BrokerLayout;
import io.levee.leveldb.engine.directory.DurableFiles;
import java.io.File;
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
    if (!exists() || StoreCopy.whyUnsupported(former).isPresent()) {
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

  /** Returns why {@link #retireSource} would fail, with the way out. */
  public Optional<String> whyNotRetirable() throws IOException {
    if (!exists()) {
      return Optional.empty();
    }
    List<String> lines = Files.readAllLines(file);
    if (lines.size() < 2) {
      return refusal("is not retired", "until a client has committed");
    }
    FormerDirectory source = source(lines);
    return source.isUsed()
            && !JournalBlocker.isBlocked(source.path())
            && !source.isStill(lines.get(0))
        ? refusal("was used after the copy", "to copy " + source.path() + " again")
        : Optional.empty();
  }

  private static FormerDirectory source(List<String> lines) {
    List<Path> paths = lines.stream().skip(1).map(Path::of).toList();
    return new FormerDirectory(paths.get(0), paths.subList(1, paths.size()));
  }

  /** Retires the source if {@code copyFrom} no longer names it. {@code broker} may be null. */
  public void retireSource(BrokerService broker) throws IOException {
    if (!exists()) {
      return;
    }
    StoreCopy.refuse(whyNotRetirable());
    FormerDirectory source = source(Files.readAllLines(file));
    if (!source.isUsed()) {
      LOG.warn("Cannot retire the copied store: {} is gone. Start no broker on it.", source.path());
    } else if (!JournalBlocker.isBlocked(source.path())) {
      BrokerLock lock = BrokerLock.take(source.path().toFile());
      try (lock) {
        StoreCopy.refuse(whyNotRetirable()); // a broker may have used it until the lock was free
        JournalBlocker.block(source, storeDirectory);
      }
      LOG.info("Retired {}. No broker can start on it.", source.path());
    }
    JournalBlocker.blockOthers(broker, storeDirectory);
    end();
  }

  private Optional<String> refusal(String state, String purpose) {
    return Optional.of(
        ("The store in %s is a copy of a store that %s. Put copyFrom back, %s. To leave that store"
                + " as it is, set retireCopyFrom=false.")
            .formatted(storeDirectory, state, purpose));
  }

  /**
   * Whether {@code former} holds the current messages after a rollback to {@code target}. A trial
   * export is outdated while the rollback's own KahaDB is still where it was written.
   */
  public static boolean isRollback(PersistenceAdapter former, String target) throws IOException {
    if (!StoreCopy.isKahaDb(former)) {
      return false;
    }
    Path root = former.getDirectory().toPath();
    return Files.exists(root.resolve(BrokerLayout.EXPORTED_FROM_FILE))
        && !JournalBlocker.isBlocked(root)
        && new FormerDirectory(root).isUsed()
        && new FormerDirectory(root).target().isEmpty()
        && (!new File(target).exists() || Files.isSameFile(Path.of(target), root));
  }
}
