package io.levee.activemq.lifecycle;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.schema.JmsNameResolver;
import io.levee.engine.EngineException;
import io.levee.leveldb.AdapterHooks;
import io.levee.leveldb.InPlaceRepair;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.engine.directory.BrokerLayout;
import io.levee.leveldb.engine.directory.Mount;
import io.levee.leveldb.engine.directory.PrivateFiles;
import io.levee.leveldb.engine.directory.StoreDirectory;
import io.levee.store.MessageStore;
import io.levee.store.RepairReport;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.apache.activemq.broker.BrokerStoppedException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How a broker that has its lock comes to its store. A program that is no broker may have the store
 * open, as {@code levee check} does; a broker waits for that as it waits for another broker.
 */
public final class StoreOpening {

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);
  private static final long ASK_AGAIN_MILLIS = 500;
  private static final String STOPPED_WAITING =
      "The broker was stopped while waiting for the store in ";
  private static final Pattern KAHADB_FILE =
      Pattern.compile("(db|scheduleDB)\\.data|db-\\d+\\.log");

  /** Static, because a restart of the broker creates a new adapter. */
  private static final Set<Path> VANISHED = ConcurrentHashMap.newKeySet();

  private final Path storeDirectory;
  private final StoreOptions options;
  private boolean repaired;

  StoreOpening(Path storeDirectory, StoreOptions options) {
    this.storeDirectory = storeDirectory;
    this.options = options;
  }

  /** Call when a broker that has the store open stops for a restart. */
  public static void noteIfVanished(Path storeDirectory) {
    if (isMissing(storeDirectory)) {
      VANISHED.add(storeDirectory);
    }
  }

  /** Whether the store vanished under a broker in this JVM, and has not been seen since. */
  public static boolean hasVanished(Path storeDirectory) {
    if (!VANISHED.contains(storeDirectory)) {
      return false;
    }
    if (isMissing(storeDirectory)) {
      return true;
    }
    if (StoreDirectory.hasIndex(storeDirectory)) { // a read error does not prove its return
      VANISHED.remove(storeDirectory);
    }
    return false;
  }

  /** Waits for a vanished store. Mounting its disk would hide a store created meanwhile. */
  public static void awaitReturn(Path storeDirectory, BooleanSupplier givenUp) {
    LOG.error(
        "Waiting for the store in {}, which vanished while the broker ran. Mount its disk, or"
            + " restart the process with createIfMissing=true to begin with an empty store.",
        storeDirectory);
    while (hasVanished(storeDirectory)) {
      if (givenUp.getAsBoolean()
          || JvmShutdown.hasBegun()
          || Thread.currentThread().isInterrupted()) {
        throw new BrokerStoppedException(STOPPED_WAITING + storeDirectory);
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(ASK_AGAIN_MILLIS));
    }
  }

  /** An unused mount point is empty. */
  private static boolean isMissing(Path storeDirectory) {
    String[] files = storeDirectory.toFile().list();
    return files == null ? Files.notExists(storeDirectory) : files.length == 0;
  }

  /**
   * Refuses a directory that is itself a store, where the broker would start with a new, empty one.
   * A broker that has its store there already keeps it. Also refuses a Spring service's directory,
   * whose messages a broker cannot read.
   */
  public static void requireNotAStore(Path storeDirectory) throws IOException {
    if (BrokerLayout.isServicesStore(storeDirectory) && StoreDirectory.hasIndex(storeDirectory)) {
      throw new IOException(
          "%s holds the jobs of a Spring service. Give the broker another directory."
              .formatted(storeDirectory.getParent()));
    }
    if (StoreDirectory.hasIndex(storeDirectory.getParent()) && !Files.exists(storeDirectory)) {
      throw new IOException(
          ("%s is itself a store, but a broker keeps its store in the subdirectory 'store'. Set"
                  + " directory to the parent of 'store', or move this store to NEW/store and set"
                  + " directory to NEW.")
              .formatted(storeDirectory.getParent()));
    }
  }

  /**
   * Refuses the directory of a KahaDB, an mKahaDB or KahaDB's scheduler, where the broker would
   * start without their messages. A broker that has its store there already keeps it.
   */
  public static void requireNotKahaDb(Path storeDirectory) throws IOException {
    if (Files.exists(storeDirectory)) {
      return;
    }
    Path directory = storeDirectory.getParent();
    // The names of an mKahaDB's stores vary, but it always has a journal in txStore.
    for (Path candidate : List.of(directory, directory.resolve("txStore"))) {
      String[] found =
          candidate.toFile().list((parent, name) -> KAHADB_FILE.matcher(name).matches());
      if (found != null && found.length > 0) {
        throw new IOException(
            ("%s holds KahaDB's files, such as %s, and Levee would start there without their"
                    + " messages. Nothing was changed. Set directory to a new directory, and copyFrom"
                    + " to the KahaDB or mKahaDB adapter. See 'Migrate from KahaDB' in start.md, or"
                    + " for Spring Boot in spring-boot.md.")
                .formatted(directory, directory.relativize(candidate.resolve(found[0]))));
      }
    }
  }

  /** Refuses unsafe mount options now, because a standby opens the store only when it is needed. */
  public static void requireSafeMount(Path storeDirectory) throws IOException {
    try {
      Mount.of(storeDirectory).requireSafe(storeDirectory);
    } catch (EngineException e) {
      throw new IOException(e.detail(), e);
    }
  }

  /** Refuses a backup, in which the broker would start with a new, empty store. */
  public static void requireNotABackup(Path storeDirectory) throws IOException {
    try {
      if (!Files.exists(storeDirectory)) {
        StoreDirectory.refuseBackup(storeDirectory.getParent());
      }
    } catch (EngineException e) {
      throw new IOException(
          "%1$s is a backup or an archive. Run 'levee restore %1$s NEWDIR/store', and set directory to NEWDIR."
              .formatted(storeDirectory.getParent()),
          e);
    }
  }

  /**
   * Refuses a directory that cannot be written. ActiveMQ's locker takes that for a lock that
   * another broker has, and waits for ever.
   */
  public static void requireWritable(Path directory) throws IOException {
    Path lock = directory.resolve("lock");
    try {
      PrivateFiles.createDirectories(directory);
      if (!Files.exists(lock)) {
        createIfMissing(lock);
      }
    } catch (IOException e) {
      throw notWritable(directory, e);
    }
    if (!Files.isWritable(directory) || !Files.isWritable(lock)) {
      throw notWritable(directory, null);
    }
  }

  private static void createIfMissing(Path lock) throws IOException {
    try {
      Files.createFile(lock);
    } catch (FileAlreadyExistsException e) {
      return; // another broker was faster
    }
  }

  private static IOException notWritable(Path directory, IOException cause) {
    return new IOException(
        "Cannot write to %s%s. Mount the disk read-write, or give the broker's user write access to the directory and to the file 'lock' in it."
            .formatted(directory, cause == null ? "" : " (" + cause + ")"),
        cause);
  }

  /** Opens the store, and makes one if there is none; or says why not. */
  MessageStore open() throws IOException {
    StartupRepair repair = new StartupRepair(storeDirectory, options);
    // ExpectedStore has decided that a missing store may be created.
    MessageStore store =
        open((directory, with) ->
            repair.open(() -> LevelDbMessageStore.open(directory, with.withCreateIfMissing(true))));
    repaired = repair.hasRepaired();
    return store;
  }

  /** Whether the store had to be repaired to open. */
  boolean hasRepaired() {
    return repaired;
  }

  /** Opens a store that was there: where its disk is gone, none may be made in its place. */
  LevelDbMessageStore openAgain() throws IOException {
    return open(LevelDbMessageStore::openExisting);
  }

  private LevelDbMessageStore open(BiFunction<Path, StoreOptions, LevelDbMessageStore> how)
      throws IOException {
    try {
      LevelDbMessageStore store = how.apply(storeDirectory, options);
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
  private static final class StartupRepair {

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
}
