package io.levee.activemq.lifecycle;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.lifecycle.StartDecision.Action;
import io.levee.activemq.lifecycle.StartFacts.Contents;
import io.levee.activemq.migration.UnusedCopy;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.engine.StoreRecords;
import io.levee.leveldb.engine.directory.BrokerLayout;
import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.leveldb.engine.directory.PrivateFiles;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.BrokerStoppedException;
import org.apache.activemq.util.IOHelper;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One start of a broker's store. It asks for a {@link StartDecision} before the lock, so that a
 * standby learns of a mistake early, and again with the lock. Only then does it change a store.
 */
public final class StoreStart {

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);

  private final StartSettings settings;
  private final BrokerService broker;
  private final StoreRecords records;

  /** What {@link #beforeLock} has created, deepest first. */
  private final Deque<Path> created = new ArrayDeque<>();

  private StartFacts facts;

  /** {@code broker} may be null. */
  public StoreStart(StartSettings settings, BrokerService broker) {
    this.settings = settings;
    this.broker = broker;
    this.records = recordsOf(broker, settings.storeDirectory());
  }

  private static StoreRecords recordsOf(BrokerService broker, Path store) {
    if (broker == null) {
      return StoreRecords.none(store);
    }
    Path data = absolute(broker.getDataDirectoryFile());
    // All embedded brokers share the default directory.
    boolean own =
        !data.equals(absolute(new File(IOHelper.getDefaultDataDirectory())))
            && !data.startsWith(store.normalize().getParent());
    return StoreRecords.ofBroker(
        store, own ? Optional.of(absolute(broker.getBrokerDataDirectory())) : Optional.empty());
  }

  private static Path absolute(File file) {
    return file.toPath().toAbsolutePath().normalize();
  }

  public StartSettings settings() {
    return settings;
  }

  private Action decide(boolean locked) throws IOException {
    facts = StartFacts.read(settings, broker, records, locked, false);
    StartDecision decision = StartDecision.of(facts);
    if (decision.action() == Action.REFUSE) {
      // The other broker of a pair may also have created or replaced the store meanwhile.
      facts = StartFacts.read(settings, broker, records, locked, true);
      decision = StartDecision.of(facts);
    }
    if (decision.action() == Action.REFUSE) {
      throw new IOException(decision.refusal());
    }
    return decision.action();
  }

  /**
   * Refuses the start of a single broker, or prepares its directory for the lock. Waits for a store
   * that has vanished, because mounting its disk would hide a store that was created meanwhile.
   *
   * @param beforeWait runs before such a wait
   * @param givenUp ends that wait
   */
  public void beforeLock(Runnable beforeWait, BooleanSupplier givenUp) throws IOException {
    Action action = awaitDisk(beforeWait, givenUp);
    if (action == Action.WAIT) {
      return;
    }
    Path lock = settings.home().resolve(BrokerLayout.LOCK_FILE);
    for (Path path = lock; path != null && !Files.exists(path); path = path.getParent()) {
      created.add(path);
    }
    try {
      PrivateFiles.createDirectories(settings.home());
      if (created.contains(lock)) {
        Files.createFile(lock);
      }
    } catch (FileAlreadyExistsException e) {
      created.clear(); // another broker was faster
    } catch (IOException e) {
      throw new IOException(StartFacts.cannotWrite(settings.home() + " (" + e + ")"), e);
    }
    if (action == Action.OPEN) {
      records.write(Optional.empty()); // a standby may never open the store
    }
  }

  private Action awaitDisk(Runnable beforeWait, BooleanSupplier givenUp) throws IOException {
    Action action = decide(false);
    if (action == Action.WAIT && facts.contents() == Contents.VANISHED) {
      beforeWait.run();
      LOG.error(
          "Waiting for the store in {}, which vanished while the broker ran. Mount its disk. To"
              + " begin with a new store instead, create the empty file {}.",
          settings.storeDirectory(),
          settings.createRequest());
    }
    while (action == Action.WAIT && facts.contents() == Contents.VANISHED) {
      if (givenUp.getAsBoolean()
          || JvmShutdown.hasBegun()
          || Thread.currentThread().isInterrupted()) {
        throw new BrokerStoppedException(StoreOpening.STOPPED_WAITING + settings.storeDirectory());
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(StoreOpening.ASK_AGAIN_MILLIS));
      action = decide(false);
    }
    return action;
  }

  /** Refuses the start of a node, or returns the options of its store. */
  public StoreOptions forNode() throws IOException {
    Action action = decide(true);
    if (action == Action.JOIN) {
      LOG.warn(
          "There is no store in {}, although one is expected. This node copies the store of its"
              + " peers, and will not found an empty cluster.",
          settings.storeDirectory());
    }
    endUnusedCopy();
    return settings.options().withCreateIfMissing(action != Action.JOIN);
  }

  /** Refuses the start of a single broker that has its lock. Returns whether it must migrate. */
  boolean afterLock() throws IOException {
    Action action = decide(true);
    if (action == Action.OPEN && settings.createIfMissing().orElse(false)) {
      LOG.warn("Remove createIfMissing=true, with which an unmounted disk starts an empty broker.");
    }
    return action == Action.MIGRATE;
  }

  /** Whether the operator wants a new store without the messages of a retired source. */
  boolean skipsSource() {
    return facts.source().retired().isPresent();
  }

  /** Makes room for a second migration, if the broker has gone back to the source. */
  void setOutdatedStoreAside() throws IOException {
    Path store = settings.storeDirectory();
    if (facts.source().replacesStore() && facts.contents() == Contents.STORE) {
      Path aside = store;
      for (int number = 1; Files.exists(aside); number++) {
        aside = store.resolveSibling(BrokerLayout.STORE + ".outdated." + number);
      }
      try {
        Files.move(store, aside, ATOMIC_MOVE);
      } catch (IOException e) {
        throw new IOException(
            "Cannot rename the outdated store in %s: %s. Move its files away to migrate again."
                .formatted(store, e),
            e);
      }
      DurableFiles.sync(settings.home());
      LOG.warn(
          "Migrating again, because the broker has gone back to the store in copyFrom. The outdated"
              + " store is now {}. Delete it once you have checked the queues.",
          aside);
    }
    if (facts.rolledBackTo().isPresent()) {
      new UnusedCopy(store).end();
      Files.delete(store.resolveSibling(BrokerLayout.ROLLED_BACK_FILE));
      DurableFiles.sync(settings.home());
    }
  }

  /** Refuses a store that a rollback has retired while the opening waited for the export. */
  void requireNotRolledBack() throws IOException {
    Optional<String> kahaDb = StartFacts.rolledBackTo(settings.storeDirectory());
    if (kahaDb.isPresent()) {
      throw new IOException(StartDecision.rolledBack(settings.storeDirectory(), kahaDb.get()));
    }
  }

  /** Retires the source of a migration that {@code copyFrom} no longer names, if that is wanted. */
  void endUnusedCopy() throws IOException {
    UnusedCopy unused = new UnusedCopy(settings.storeDirectory());
    if (settings.retiresUnusedSource()) {
      unused.retireSource(broker);
    } else if (settings.wipes() || settings.copyFrom().isEmpty()) {
      unused.end();
    }
  }

  /** Records the store, and uses up the operator's request. {@code id} is that of an open store. */
  public void started(Optional<String> id) throws IOException {
    created.clear();
    StartFacts.noteVanished(settings.storeDirectory(), false);
    if (!StartFacts.isMissing(settings.storeDirectory(), false)) {
      records.write(id);
    }
    if (Files.deleteIfExists(settings.createRequest())) {
      DurableFiles.sync(settings.home());
    }
  }

  /** Call with the lock. Without a store, the lock file would only be in the way of a restore. */
  public void failed() {
    while (!created.isEmpty() && !Files.exists(settings.storeDirectory())) {
      File file = created.remove().toFile();
      if (!file.delete()) { // a directory that has got other files
        LOG.debug("Keeping {} after the failed start", file);
      }
    }
  }

  /** Call after the store of a single broker was closed. */
  public void stopped(boolean restarts) {
    if (restarts && StartFacts.isMissing(settings.storeDirectory(), false)) {
      StartFacts.noteVanished(settings.storeDirectory(), true);
    }
    records.advance();
  }
}
