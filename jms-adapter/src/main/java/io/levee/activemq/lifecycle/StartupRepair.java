package io.levee.activemq.lifecycle;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.schema.JmsNameResolver;
import io.levee.leveldb.InPlaceRepair;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.RepairReport;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs a store whose damaged index keeps it from opening, if {@code skipDamagedMessages} is set.
 * Damage that is only in the commit log is left to the operator, who may still have the file.
 */
final class StartupRepair {

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);

  private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final Path storeDirectory;
  private final StoreOptions options;
  private final InPlaceRepair repair;
  private boolean repaired;
  private long loggedAtNanos = System.nanoTime();

  StartupRepair(Path storeDirectory, StoreOptions options) {
    this.storeDirectory = storeDirectory;
    this.options = options;
    this.repair = new InPlaceRepair(storeDirectory);
  }

  LevelDbMessageStore open(Supplier<LevelDbMessageStore> opening) {
    repair.finishInterrupted().ifPresent(this::installed);
    try {
      return opening.get();
    } catch (StoreException damage) {
      if (damage.code() != Code.CORRUPT || !options.skipDamagedMessages() || !repair(damage)) {
        throw damage;
      }
    }
    return opening.get();
  }

  /** Returns false if the damage is of another kind. */
  private boolean repair(StoreException damage) {
    try {
      if (!repair.isIndexDamaged()) {
        return false;
      }
      LOG.warn(
          "Repairing the store in {}, because skipDamagedMessages is set. It cannot be opened: {}",
          storeDirectory,
          damage.getMessage());
      RepairReport report =
          repair.writeCopy(options.withoutArchive(), new JmsNameResolver(), this::logProgress);
      // Logged first: a start that only finishes the swap no longer has the report.
      report.lines().forEach(line -> LOG.warn("Repair: {}", line));
      installed(repair.install());
      return true;
    } catch (StoreException failure) {
      if (failure.code() == Code.DIRECTORY_LOCKED) {
        throw failure; // the broker waits and tries again
      }
      LOG.error("Cannot repair the store in {}: {}", storeDirectory, failure.getMessage());
      damage.addSuppressed(failure);
      return false;
    }
  }

  private void logProgress(String phase, long done, long total) {
    long now = System.nanoTime();
    if (now - loggedAtNanos >= PROGRESS_NANOS) {
      loggedAtNanos = now;
      LOG.info("Repair: {}{}", phase, total > 0 ? ", " + 100 * done / total + " %" : "");
    }
  }

  /** Whether a repaired copy has replaced the store. */
  boolean hasRepaired() {
    return repaired;
  }

  private void installed(Path originals) {
    repaired = true;
    LOG.warn(
        "Repaired the store in {}. Its original files are in {}; delete that directory when you no"
            + " longer need them.",
        storeDirectory,
        originals);
  }
}
