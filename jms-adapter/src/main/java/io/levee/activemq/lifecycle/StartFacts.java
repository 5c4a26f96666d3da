package io.levee.activemq.lifecycle;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.migration.SourceState;
import io.levee.activemq.migration.UnusedCopy;
import io.levee.activemq.schema.MigrationNotes;
import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.leveldb.ArchiveSwitch;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.archive.files.ArchivedBrokers;
import io.levee.leveldb.archive.files.Layout;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.leveldb.engine.StoreRecords;
import io.levee.leveldb.engine.directory.BrokerLayout;
import io.levee.leveldb.engine.directory.Epoch;
import io.levee.leveldb.engine.directory.Mount;
import io.levee.leveldb.engine.directory.PrivateFiles;
import io.levee.leveldb.engine.directory.StoreDirectory;
import io.levee.store.MessageStore;
import io.levee.store.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.activemq.broker.BrokerService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a {@link StartDecision} needs to know of the disks. Reading it writes nothing.
 *
 * @param locked whether no other broker can change the directory now
 * @param faults what the settings, the mount, the archive and the source of an unused migration
 *     have against the start
 * @param denial why this user cannot read or write the directory
 * @param createRequested whether the operator has left {@link StartSettings#createRequest}
 * @param lastBroker the name of the broker that last opened the store, or the empty string
 * @param rolledBackTo the KahaDB directory to which a rollback has written the store's messages
 */
record StartFacts(
    StartSettings settings,
    boolean locked,
    Contents contents,
    List<String> faults,
    Optional<String> denial,
    boolean createRequested,
    String lastBroker,
    Optional<String> rolledBackTo,
    Records records,
    SourceState source) {

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);

  /** A hanging archive must not stop the broker. */
  private static final int ARCHIVE_SECONDS = 20;

  private static final Pattern KAHADB_FILE =
      Pattern.compile("(db|scheduleDB)\\.data|db-\\d+\\.log");

  /** Stores that a broker of this JVM has lost. Static, because a restart makes a new adapter. */
  private static final Set<Path> LOST = ConcurrentHashMap.newKeySet();

  /** What the adapter's directory holds. */
  enum Contents {
    STORE,
    NOTHING,
    /** Nothing, since the store's disk went away under a running broker. */
    VANISHED,
    UNREADABLE,
    BACKUP,
    KAHADB,
    /** The files that belong into the subdirectory {@code store}. */
    BARE_STORE,
    SERVICE,
    /** A cluster node's store, for a single broker. */
    NODE,
    /** A single store whose migration was interrupted, for a node. */
    PARTIAL_MIGRATION
  }

  /** The answers of {@link StoreRecords}. The archive can tell of an earlier store too. */
  record Records(
      Optional<String> lostMount,
      Optional<String> earlierStore,
      Optional<String> outdated,
      Optional<String> otherStore,
      String howToForget) {}

  /**
   * Reads the facts. {@code broker} may be null.
   *
   * @param complete whether to read the store's contents too, so that a refusal has every reason.
   *     Otherwise the opening checks them, and a start does not replay the commit log twice.
   */
  static StartFacts read(
      StartSettings settings,
      BrokerService broker,
      StoreRecords records,
      boolean locked,
      boolean complete)
      throws IOException {
    Path store = settings.storeDirectory();
    Optional<String> denied = PrivateFiles.denial(store);
    List<String> faults = new ArrayList<>(settings.faults());
    if (denied.isEmpty()) {
      unsafeMount(store).ifPresent(faults::add);
    }
    boolean requested = Files.exists(settings.createRequest());
    Contents contents;
    if (!locked
        && !requested
        && !settings.wipes()
        && LOST.contains(store)
        && (denied.isPresent() || isMissing(store, false))) {
      contents = Contents.VANISHED;
    } else {
      contents = denied.isPresent() ? Contents.UNREADABLE : contents(settings);
    }
    boolean present = contents == Contents.STORE;
    boolean absent = contents == Contents.NOTHING;
    if (present && complete) {
      archiveRefusal(settings).ifPresent(faults::add);
    }

    // Only the owner of the lock compares a migrated store with its source, which is slow.
    Optional<String> rolledBackTo = rolledBackTo(store);
    UnusedCopy copy = new UnusedCopy(store);
    SourceState source = SourceState.NONE;
    if (settings.copyFrom().isPresent() && !settings.replicated()) {
      var former = settings.copyFrom().get();
      boolean replaces =
          rolledBackTo.isPresent()
              ? UnusedCopy.isRollback(former, rolledBackTo.get())
              : locked && !settings.wipes() && copy.isOutdatedBy(former, broker);
      if (absent || replaces) {
        source = SourceState.read(former, broker, settings.unreadJournals(broker), replaces);
      }
    } else if (present && (locked || complete) && settings.retiresUnusedSource()) {
      copy.whyNotRetirable().ifPresent(faults::add);
    }

    // Only another broker's store needs a look at the recorded one, whose disk may hang.
    String lastBroker = OtherBroker.lastIn(settings.home());
    boolean foreign = present && !lastBroker.isEmpty() && !lastBroker.equals(settings.brokerName());
    Optional<String> none = Optional.empty();
    Optional<String> earlier = absent ? records.earlierStore() : none;
    if (absent && earlier.isEmpty() && !requested && !source.usable()) {
      earlier = archivedStore(settings);
    }
    return new StartFacts(
        settings,
        locked,
        contents,
        faults,
        denied.or(() -> notWritable(settings.home())),
        requested,
        lastBroker,
        rolledBackTo,
        new Records(
            absent ? records.lostMount() : none,
            earlier,
            present ? records.outdated() : none,
            foreign ? records.otherStore() : none,
            records.howToForget()),
        source);
  }

  private static Contents contents(StartSettings settings) throws IOException {
    Path store = settings.storeDirectory();
    Path home = settings.home();
    boolean ofNode = Files.exists(home.resolve(BrokerLayout.NODE_FILE));
    if (ofNode && !settings.replicated()) {
      return Contents.NODE;
    }
    if (!Files.exists(store)) {
      if (isBackup(home)) {
        return Contents.BACKUP;
      }
      if (settings.copyFrom().isEmpty() && holdsKahaDb(home)) {
        return Contents.KAHADB;
      }
      if (StoreDirectory.hasIndex(home)) {
        return Contents.BARE_STORE;
      }
    }
    if (isMissing(store, settings.wipes())) {
      return Contents.NOTHING;
    }
    if (BrokerLayout.isServicesStore(store) && StoreDirectory.hasIndex(store)) {
      return Contents.SERVICE;
    }
    return settings.replicated() && !ofNode && isPartialMigration(settings)
        ? Contents.PARTIAL_MIGRATION
        : Contents.STORE;
  }

  /** Notes whether the store has vanished under its broker, so that a restart waits for it. */
  static void noteVanished(Path store, boolean vanished) {
    if (vanished) {
      LOST.add(store);
    } else {
      LOST.remove(store);
    }
  }

  /** Whether there is neither a store, nor the remains of one that the broker was replacing. */
  static boolean isMissing(Path store, boolean wipes) {
    String[] files = store.toFile().list((_, name) -> isTraceOfStore(name, wipes));
    // What cannot be listed fails when it is opened, with its own cause.
    return (files == null ? Files.notExists(store) : files.length == 0)
        && !MigrationNotes.wasRestarting(store);
  }

  private static boolean isTraceOfStore(String name, boolean wipes) {
    return name.startsWith(Epoch.PREFIX)
        ? wipes
        : !name.matches("levee\\..*|\\..*|lost|lost\\+found|LOCK|LOG.*|OPTIONS-.*");
  }

  private static boolean isBackup(Path directory) throws IOException {
    try {
      StoreDirectory.refuseBackup(directory);
      return false;
    } catch (EngineException backupOrArchive) {
      return true;
    }
  }

  /** The names of an mKahaDB's stores vary, but it always has a journal in txStore. */
  private static boolean holdsKahaDb(Path directory) {
    return Stream.of(directory, directory.resolve("txStore"))
        .flatMap(each -> Stream.ofNullable(each.toFile().list()))
        .flatMap(Stream::of)
        .anyMatch(KAHADB_FILE.asMatchPredicate());
  }

  private static boolean isPartialMigration(StartSettings settings) {
    Path directory = settings.storeDirectory();
    if (MigrationNotes.wasRestarting(directory)) {
      return true;
    }
    try (MessageStore store = LevelDbMessageStore.openReadOnly(directory, settings.options())) {
      return MigrationNotes.isIncomplete(store);
    } catch (StoreException e) { // the node opens it next, and reports why it cannot
      LOG.debug("Cannot check {} for an incomplete migration", directory, e);
      return false;
    }
  }

  static Optional<String> rolledBackTo(Path store) throws IOException {
    Path marker = store.resolveSibling(BrokerLayout.ROLLED_BACK_FILE);
    return Files.exists(marker)
        ? Optional.of(new String(Files.readAllBytes(marker), UTF_8).strip())
        : Optional.empty();
  }

  /** ActiveMQ's locker would take this for a lock that another broker has, and wait for ever. */
  private static Optional<String> notWritable(Path home) {
    Path nearest = home;
    while (!Files.exists(nearest) && nearest.getParent() != null) {
      nearest = nearest.getParent();
    }
    Path lock = home.resolve(BrokerLayout.LOCK_FILE);
    return Files.isDirectory(nearest)
            && Files.isWritable(nearest)
            && (Files.isWritable(lock) || !Files.exists(lock))
        ? Optional.empty()
        : Optional.of(cannotWrite(home.toString()));
  }

  static String cannotWrite(String directory) {
    return ("Cannot write to %s. Mount the disk read-write, or give the broker's user write access"
            + " to the directory and to the file 'lock' in it.")
        .formatted(directory);
  }

  /** Checked now, because a standby opens the store only when it is needed. */
  private static Optional<String> unsafeMount(Path store) throws IOException {
    try {
      Mount.of(store).requireSafe(store);
      return Optional.empty();
    } catch (EngineException e) {
      return Optional.of(e.detail());
    }
  }

  private static Optional<String> archiveRefusal(StartSettings settings) {
    Path store = settings.storeDirectory();
    try (Engine engine =
        LevelDbEngine.openReadOnly(store, settings.options().engineOptions()).engine()) {
      return ArchiveSwitch.refusal(engine, settings.options(), Optional.of(store));
    } catch (EngineException | StoreException e) { // in use or damaged, which an opening reports
      LOG.debug("Cannot read the archive's state in {}", store, e);
      return Optional.empty();
    }
  }

  private static Optional<String> archivedStore(StartSettings settings) throws IOException {
    if (settings.options().archive().isEmpty()
        || settings.createIfMissing().isPresent()
        || settings.wipes()) {
      return Optional.empty();
    }
    Path archive = settings.options().archive().get().directory();
    try {
      return Layout.withTimeout(
              ARCHIVE_SECONDS, () -> ArchivedBrokers.includes(archive, settings.brokerName()))
          ? Optional.of(
              "the archive in %s shows that broker '%s' had one"
                  .formatted(archive, settings.brokerName()))
          : Optional.empty();
    } catch (IOException e) {
      if (Thread.currentThread().isInterrupted()) {
        throw e;
      }
      LOG.warn(
          "There is no store in {}, and the archive in {} cannot tell whether there was one: {}."
              + " The broker starts. Set createIfMissing=false to refuse such a start.",
          settings.storeDirectory(),
          archive,
          e.toString());
      return Optional.empty();
    }
  }
}
