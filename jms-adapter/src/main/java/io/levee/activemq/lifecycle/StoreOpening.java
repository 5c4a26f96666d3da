package io.levee.activemq.lifecycle;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.schema.JmsNameResolver;
import io.levee.leveldb.AdapterHooks;
import io.levee.leveldb.InPlaceRepair;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.MessageStore;
import io.levee.store.RepairReport;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How a broker that has its lock comes to its store. A program that is no broker may have the store
 * open, as {@code levee check} does; a broker waits for that as it waits for another broker.
 */
final class StoreOpening {

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);
  private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(10);

  static final long ASK_AGAIN_MILLIS = 500;
  static final String STOPPED_WAITING = "The broker was stopped while waiting for the store in ";

  private final Path storeDirectory;
  private final StoreOptions options;
  private boolean repaired;
  private long loggedAtNanos;

  StoreOpening(Path storeDirectory, StoreOptions options) {
    this.storeDirectory = storeDirectory;
    this.options = options;
  }

  /** Opens the store, and makes one if there is none; or says why not. */
  MessageStore open() throws IOException {
    return open(this::openOrRepair);
  }

  /** Whether the store had to be repaired to open. */
  boolean hasRepaired() {
    return repaired;
  }

  /** Opens a store that was there: where its disk is gone, none may be made in its place. */
  LevelDbMessageStore openAgain() throws IOException {
    return open(() -> LevelDbMessageStore.openExisting(storeDirectory, options));
  }

  private LevelDbMessageStore open(Supplier<LevelDbMessageStore> how) throws IOException {
    try {
      LevelDbMessageStore store = how.get();
      AdapterHooks.makeWritesUninterruptible(
          store); // the broker treats any exception as "not stored"
      return store;
    } catch (StoreException e) {
      throw new IOException(
          "Cannot open the store in " + storeDirectory + ": " + e.getMessage(), e);
    }
  }

  /** The same, but waits while another program has the store, until {@code givenUp} or JVM exit. */
  MessageStore openWhenFree(BooleanSupplier givenUp) throws IOException, InterruptedException {
    boolean told = false;
    while (!givenUp.getAsBoolean() && !(told && JvmShutdown.hasBegun())) {
      try {
        return open();
      } catch (IOException e) {
        if (!(e.getCause() instanceof StoreException refusal)
            || refusal.code() != Code.DIRECTORY_LOCKED) {
          throw e;
        }
        if (!told) {
          LOG.warn("Waiting for another process to close the store. {}", e.getMessage());
          told = true;
        }
      }
      TimeUnit.MILLISECONDS.sleep(ASK_AGAIN_MILLIS);
    }
    throw new IOException(STOPPED_WAITING + storeDirectory);
  }

  /**
   * Repairs a store whose damaged index keeps it from opening, if {@code skipDamagedMessages} is
   * set. Damage that is only in the commit log is left to the operator, who may still have the
   * file.
   */
  private LevelDbMessageStore openOrRepair() {
    // StartDecision has decided that a missing store may be created.
    StoreOptions creating = options.withCreateIfMissing(true);
    InPlaceRepair repair = new InPlaceRepair(storeDirectory);
    loggedAtNanos = System.nanoTime();
    repair.finishInterrupted().ifPresent(this::installed);
    try {
      return LevelDbMessageStore.open(storeDirectory, creating);
    } catch (StoreException damage) {
      if (damage.code() != Code.CORRUPT
          || !options.skipDamagedMessages()
          || !repair(repair, damage)) {
        throw damage;
      }
    }
    return LevelDbMessageStore.open(storeDirectory, creating);
  }

  /** Returns false if the damage is of another kind. */
  private boolean repair(InPlaceRepair repair, StoreException damage) {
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

  private void installed(Path originals) {
    repaired = true;
    LOG.warn(
        "Repaired the store in {}. Its original files are in {}; delete that directory when you no"
            + " longer need them.",
        storeDirectory,
        originals);
  }
}
