package io.levee.activemq.lifecycle;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.access.PausedDestinations;
import io.levee.activemq.access.StoreGate;
import io.levee.activemq.destination.BrokerStores;
import io.levee.activemq.destination.StoreHandle;
import io.levee.activemq.limit.InternalSend;
import io.levee.activemq.limit.ReportedSize;
import io.levee.activemq.migration.FirstCommit;
import io.levee.activemq.migration.StoreCopy;
import io.levee.activemq.redelivery.DeliveryLedgers;
import io.levee.activemq.scheduler.StoredJobSchedulers;
import io.levee.activemq.schema.BrokerCollections;
import io.levee.activemq.transaction.PreparedBranches;
import io.levee.leveldb.AdapterHooks;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.engine.StartState;
import io.levee.leveldb.engine.directory.PrivateFiles;
import io.levee.store.DestinationInfo;
import io.levee.store.MessageStore;
import io.levee.store.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.BrokerService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens the adapter's store, reopens it after a failure, and closes it. */
public final class StoreLifecycle {

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);

  private final StoreHandle handle;
  private final BooleanSupplier stopping;
  private volatile boolean wipeAtStart;
  private volatile boolean reopeningAllowed;
  private volatile boolean lostCommits; // later commits would hide the loss from a retry
  private volatile CursorReconciler unfinishedReopening;
  private volatile ReportedSize reportedSize;
  private volatile StoreCopy migration;
  private boolean rewritten; // at this start, so the files no longer tell of the last stop

  /**
   * A closed store.
   *
   * @param handle receives the stores when they are open
   * @param stopping whether the adapter was told to stop, which ends a lock wait or a migration
   */
  public StoreLifecycle(StoreHandle handle, BooleanSupplier stopping) {
    this.handle = handle;
    this.stopping = stopping;
  }

  /**
   * Deletes the store's messages if that was requested, opens it and runs the migration. Call it
   * with the lock. If it fails, the caller must {@link #close} and {@link #unlockMigrationSource}.
   *
   * @param broker the adapter's broker, or null
   * @param jobs receives migrated scheduled messages
   */
  public void open(
      StoreStart start, BrokerService broker, FailureReporter failures, StoredJobSchedulers jobs)
      throws Exception {
    StartSettings settings = start.settings();
    Path storeDirectory = settings.storeDirectory();
    String brokerName = settings.brokerName();
    boolean migrates = start.afterLock();
    if (settings.copyFrom().isPresent()) {
      migration =
          new StoreCopy(
              settings.copyFrom().get(), jobs, broker, settings.unreadJournals(broker), stopping);
      if (migrates) {
        migration.claimSource(); // first, so that a source in use leaves no empty store behind
      }
    }
    start.setOutdatedStoreAside();
    PrivateFiles.createDirectories(storeDirectory.getParent());
    if (!brokerName.isEmpty()) {
      nameForArchive(settings);
    }
    boolean wiped = wipeAtStart;
    rewritten = wiped;
    if (wiped) {
      StartClean.run(
          storeDirectory, settings.options().archive().isPresent(), () -> openStore(settings));
      wipeAtStart = false;
    }
    Files.createDirectories(storeDirectory);
    reportedSize = new ReportedSize(storeDirectory, settings.usage());
    BrokerStores stores = openStores(settings, failures);
    lostCommits = false;
    handle.attach(stores);
    start.requireNotRolledBack();
    start.endUnusedCopy();
    if (migration != null) {
      migration.run(
          stores, storeDirectory, !wiped && !start.skipsSource(), settings.retireCopyFrom());
    }
    if (!brokerName.isEmpty()) {
      OtherBroker.noteOpened(brokerName, storeDirectory.getParent());
    }
  }

  /**
   * An archive's first base backup reads the broker's name as soon as the store opens, so the name
   * is noted before. Without the lock, another name may be that of a running broker, and stays.
   */
  private static void nameForArchive(StartSettings settings) throws IOException {
    Path directory = settings.storeDirectory().getParent();
    if (settings.options().archive().isPresent()
        && (settings.waitForLock() || OtherBroker.isUnnamed(directory))) {
      OtherBroker.noteOpened(settings.brokerName(), directory);
    }
  }

  /** The rule that retires a migration's source. The broker can build its chain before the copy. */
  public FirstCommit firstCommit(Broker broker) {
    return new FirstCommit(broker, () -> migration);
  }

  /** Uses the open store of a cluster's leader. {@code failures} hears of lasting failures. */
  public void openReplicated(
      StartSettings settings, MessageStore store, Consumer<IOException> failures) {
    reportedSize = new ReportedSize(settings.storeDirectory(), settings.usage());
    StoreGate gate = gate(store, failures, settings);
    handle.attach(BrokerStores.replicated(gate, DeliveryLedgers.load(gate), settings.limits()));
  }

  private static StoreGate gate(
      MessageStore store, Consumer<IOException> failures, StartSettings settings) {
    return new StoreGate(
        store,
        failures,
        settings.options().skipDamagedMessages(),
        new PausedDestinations.Layout(settings.storeDirectory(), BrokerCollections::schedulerOf));
  }

  private BrokerStores openStores(StartSettings settings, FailureReporter failures)
      throws Exception {
    MessageStore store =
        StoreCopy.openWhole(
            settings.storeDirectory(), () -> openStore(settings), settings.copyFrom().isPresent());
    StoreGate gate = gate(store, failures::report, settings);
    return new BrokerStores(
        gate,
        DeliveryLedgers.load(gate),
        settings.inDoubt(),
        settings.limits(),
        settings.earlyBodyBytes());
  }

  private MessageStore openStore(StartSettings settings) throws IOException, InterruptedException {
    StoreOpening opening = new StoreOpening(settings.storeDirectory(), settings.options());
    MessageStore store = settings.waitForLock() ? opening.openWhenFree(stopping) : opening.open();
    rewritten |= opening.hasRepaired();
    return store;
  }

  /** Purges an open store now, and a closed one when it is next opened. */
  public void deleteAllMessages() throws IOException {
    Optional<BrokerStores> open = handle.current();
    if (open.isPresent()) {
      open.get().purgeAll();
    } else {
      wipeAtStart = true;
    }
  }

  /** Whether {@link #open} will delete the messages. */
  public boolean deletesAtStart() {
    return wipeAtStart;
  }

  /** Lets the next {@link #reopenIfAllowed} reopen a store that has failed. */
  public void allowReopening() {
    unfinishedReopening = null;
    reopeningAllowed = true;
  }

  /** Reopens the store in {@code storeDirectory} if it has failed and the broker has allowed it. */
  public void reopenIfAllowed(Path storeDirectory, StoreOptions options, BrokerService broker)
      throws IOException {
    if (reopeningAllowed) {
      CursorReconciler cursors =
          Objects.requireNonNullElseGet(unfinishedReopening, () -> new CursorReconciler(broker));
      unfinishedReopening = cursors;
      handle.gate().resume(() -> reopen(storeDirectory, options, cursors));
      unfinishedReopening = null;
      cursors.updateCursors();
      reopeningAllowed = false;
    }
  }

  private MessageStore reopen(Path storeDirectory, StoreOptions options, CursorReconciler cursors)
      throws IOException {
    if (lostCommits) {
      throw interruptHandler(storeDirectory);
    }
    cursors.storeClosed();
    PreparedBranches prepared = handle.prepared();
    MessageStore failed = handle.gate().unguarded();
    LevelDbMessageStore store = new StoreOpening(storeDirectory, options).openAgain();
    try {
      if (hasLostCommits(store, failed, cursors)) {
        store.close();
        throw interruptHandler(storeDirectory);
      }
      prepared.recoverParts(store);
      cursors.storeOpened(store);
      return store;
    } catch (StoreException e) {
      store.close();
      throw new IOException(
          "Cannot recover the last commits in %s: %s".formatted(storeDirectory, e.getMessage()), e);
    }
  }

  /**
   * The broker still refers to lost messages and destinations, whose numbers the store would assign
   * again. The acknowledgement of a lost message would then remove a confirmed one.
   */
  private static boolean hasLostCommits(
      LevelDbMessageStore store, MessageStore failed, CursorReconciler cursors) {
    return (failed instanceof LevelDbMessageStore earlier
            && AdapterHooks.lacksCommitsOf(store, earlier))
        || cursors.areAheadOf(store); // an offline edit raises the commit number
  }

  /**
   * ActiveMQ's handler retries after any exception, even once the broker has stopped. Only an
   * interrupt ends its loop. It then stops the broker and requests a restart.
   */
  private IOException interruptHandler(Path storeDirectory) {
    String message =
        ("The store in %s lacks commits that the broker has seen: the disk lost unsynced writes, or"
                + " holds an older copy. Restart the broker unless it restarts by itself.")
            .formatted(storeDirectory);
    if (!lostCommits) {
      lostCommits = true;
      LOG.error(message);
    }
    Thread.currentThread().interrupt();
    return new IOException(message);
  }

  /** The size that the broker compares with its store limit; 0 while the store is closed. */
  public long size() {
    if (InternalSend.isGivingUp()) {
      return 0; // it would wait for space with its queue locked, so no consumer could free any
    }
    return handle.current().flatMap(this::size).orElse(0L);
  }

  private Optional<Long> size(BrokerStores open) {
    return open.gate()
        .status()
        .map(status -> {
          long jobBytes =
              ReportedSize.jobBytes(open.gate()) + open.transactions().writtenJobBytes();
          LongSupplier liveBytes = () -> reportedSize.liveBytes(open.gate());
          long size =
              reportedSize.of(status, open.transactions().unwrittenBytes(), jobBytes, liveBytes);
          if (reportedSize.needsReclaiming(size, liveBytes)) {
            ReportedSize.reclaim(open.gate());
          }
          return size;
        });
  }

  /** Describes the open store in {@code storeDirectory} for the log. */
  public String startLine(Path storeDirectory) throws IOException {
    return handle.call(store -> startLine(storeDirectory, store));
  }

  /** The line that a broker logs once its store is open. Reads no message. */
  private String startLine(Path storeDirectory, MessageStore store) {
    String version = StoreLifecycle.class.getPackage().getImplementationVersion();
    Optional<StartState> state =
        store instanceof LevelDbMessageStore files
            ? AdapterHooks.startState(files)
            : Optional.empty();
    return "The store in "
        + storeDirectory
        + " is open, "
        + store.status().diskBytes()
        + " bytes on disk."
        + " Levee: "
        + Objects.requireNonNullElse(version, "unknown")
        + ", index: "
        + state.map(found -> found.index().toString()).orElse("unknown")
        + ", messages: "
        + store.destinations().stream().mapToLong(DestinationInfo::messageCount).sum()
        + ", in-doubt XA branches: "
        + store.metrics().branchesInDoubt()
        + ", last stop: "
        + state.filter(found -> !rewritten).map(StoreLifecycle::lastStop).orElse("unknown");
  }

  private static String lastStop(StartState state) {
    return switch (state.lastStop()) {
      case NONE -> "none (new store)";
      case CLEAN -> "clean";
      case UNCLEAN -> "not clean";
    };
  }

  /** Closes the store if it is open. */
  public void close() {
    handle.detach().ifPresent(BrokerStores::close);
  }

  /** Releases the lock that kept other brokers from the {@code copyFrom} store. */
  public void unlockMigrationSource() throws IOException {
    if (migration != null) {
      migration.close();
      migration = null;
    }
  }
}
