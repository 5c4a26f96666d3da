package io.levee.activemq.migration;

import static io.levee.activemq.schema.MigrationNotes.BEGUN;
import static io.levee.activemq.schema.MigrationNotes.FOUND;
import static io.levee.activemq.schema.MigrationNotes.NOTHING;
import static io.levee.activemq.schema.MigrationNotes.READ;
import static io.levee.activemq.schema.MigrationNotes.RETIRED;
import static io.levee.activemq.schema.MigrationNotes.SOMETHING;
import static io.levee.activemq.schema.MigrationNotes.STATE;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.destination.BrokerStores;
import io.levee.activemq.scheduler.StoredJobSchedulers;
import io.levee.activemq.schema.MigrationNotes;
import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import io.levee.store.MessageStore;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.store.PersistenceAdapter;
import org.apache.activemq.util.IOHelper;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies all that a broker's former store has into a new store, before the broker uses that: the
 * queues, the durable subscriptions with what they wait for, and the scheduled messages.
 *
 * <p>The new store records in its {@link MigrationNotes} that it is being copied to, and then the
 * checksum of what it has. What a copy has left that was cut off is deleted, and the next one
 * starts over. The former store is marked as copied, and nobody else can open it until this is
 * closed. Its retirement keeps them out for good, at the latest before the first commit of a
 * client.
 */
public final class StoreCopy implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);

  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(3);

  private static final String JDBC = "org.apache.activemq.store.jdbc.JDBCPersistenceAdapter";
  private static final Set<String> KAHADB =
      Set.of(
          "org.apache.activemq.store.kahadb.KahaDBPersistenceAdapter",
          "org.apache.activemq.store.kahadb.MultiKahaDBPersistenceAdapter");

  private interface Step {
    void run() throws IOException;
  }

  private final BrokerService broker;
  private final StoredJobSchedulers jobs;
  private final UnreadJournals unread;
  private final BooleanSupplier givenUp;
  private final FormerSource source;
  private BrokerStores stores;

  /** What must precede the first commit of a client; null if nothing is left. */
  private volatile Step due;

  /**
   * A copy of {@code former}, whose scheduled messages go to {@code jobs}.
   *
   * @param broker the one that both stores are of, or null
   * @param givenUp whether it is to end
   */
  public StoreCopy(
      PersistenceAdapter former,
      StoredJobSchedulers jobs,
      BrokerService broker,
      UnreadJournals unread,
      BooleanSupplier givenUp) {
    this.source = sourceOf(former, broker);
    this.broker = broker;
    this.jobs = jobs;
    this.unread = unread;
    this.givenUp = givenUp;
  }

  /**
   * Opens the store in {@code storeDirectory}. What a copy has left there that was cut off is
   * deleted.
   *
   * @param again whether it will be copied to again; otherwise such a store is refused
   */
  public static MessageStore openWhole(
      Path storeDirectory, Callable<MessageStore> opening, boolean again) throws Exception {
    Path partial = MigrationNotes.partialOf(storeDirectory);
    if (!Files.exists(partial)) {
      MessageStore store = opening.call();
      if (!MigrationNotes.isIncomplete(store)) {
        return store;
      }
      store.close();
    }
    if (!again) {
      throw new IOException(
          "The store in %s holds an incomplete migration. Set copyFrom again, or delete that directory and %s."
              .formatted(storeDirectory, partial));
    }
    LOG.info(
        "The migration into {} was interrupted and restarts from the beginning", storeDirectory);
    if (!Files.exists(partial)) {
      Files.move(storeDirectory, partial); // in one step: a half deleted store does not open
    }
    return openEmpty(storeDirectory, partial, opening);
  }

  /** What was cut off is told by the directory of its remains, until the new store says so. */
  private static MessageStore openEmpty(
      Path storeDirectory, Path partial, Callable<MessageStore> opening) throws Exception {
    IOHelper.deleteChildren(partial.toFile()); // the note needs room
    Files.createDirectories(storeDirectory);
    MessageStore empty = opening.call();
    try {
      MigrationNotes.write(empty, STATE, BEGUN);
      DurableFiles.deleteTree(partial);
      return empty;
    } catch (Exception e) {
      empty.close();
      throw e;
    }
  }

  /** Returns a refusal of a kind of store. Compares names, because its jar may be missing. */
  public static Optional<String> whyUnsupported(PersistenceAdapter former) {
    return isKahaDb(former) || isA(former, Set.of(JDBC))
        ? Optional.empty()
        : Optional.of(
            ("copyFrom takes a JDBC, KahaDB or mKahaDB store, not %s. Remove copyFrom, and forward"
                    + " the old store's queues from a second broker.")
                .formatted(former.getClass().getName()));
  }

  static Optional<String> whyMistyped(FormerSource missing, UnreadJournals unread) {
    return unread
        .around(missing, false)
        .map(journals -> "%s in copyFrom has no data. %s".formatted(missing, journals));
  }

  /** For a broker without {@code copyFrom}: keeps ActiveMQ's own configuration from starting. */
  public static void blockUnusedKahaDb(Path storeDirectory) {
    JournalBlocker.blockUnused(storeDirectory);
  }

  static boolean isKahaDb(PersistenceAdapter former) {
    return isA(former, KAHADB);
  }

  static FormerSource sourceOf(PersistenceAdapter former, BrokerService broker) {
    return isKahaDb(former) ? new KahaDbSource(former, broker) : new JdbcSource(former, broker);
  }

  static boolean isA(Object bean, Set<String> classNames) {
    for (Class<?> type = bean.getClass(); type != null; type = type.getSuperclass()) {
      if (classNames.contains(type.getName())) {
        return true;
      }
    }
    return false;
  }

  /** Locks the source before a copy. Refuses one that is in use, or seems to be the wrong one. */
  public void claimSource() throws IOException {
    try {
      if (source.exists()) {
        source.lock();
        source.requirePlausible();
      }
    } catch (Exception e) {
      throw failure(e);
    }
  }

  private IOException failure(Exception cause) {
    return new IOException(
        "The migration from " + source + " failed: " + cause.getMessage(), cause);
  }

  /**
   * Copies the source into {@code target}, unless that was done before or there is nothing.
   *
   * @param withMessages whether more than the scheduled messages is wanted
   * @param retire whether to retire the source at once, or never; empty for the first commit
   */
  public void run(
      BrokerStores target, Path storeDirectory, boolean withMessages, Optional<Boolean> retire)
      throws Exception {
    stores = target;
    Optional<Bytes> state = note(STATE);
    boolean begun = state.equals(Optional.of(BEGUN));
    boolean copied = state.isPresent() && !begun;
    UnusedCopy unused = new UnusedCopy(storeDirectory);
    boolean atOnce = retire.orElse(false);
    boolean wanted = retire.orElse(withMessages);
    boolean mustRetire = atOnce && note(RETIRED).isEmpty();
    boolean exists;
    try {
      exists = source.exists();
    } catch (IOException e) {
      if (!copied || mustRetire) {
        throw e;
      }
      LOG.warn(
          "Starting without a check of {}, which was already copied. Remove copyFrom if that store is gone. {}",
          source,
          e.getMessage());
      if (unused.exists()) {
        due = wanted ? () -> retire(state.get().toUtf8(), storeDirectory) : unused::end;
      }
      return;
    }
    // A retired store may have lost its files, but it still says that the messages are elsewhere.
    if (!exists && (copied || !source.isRetired())) {
      skipMissing(begun, copied, mustRetire);
      if (wanted) {
        unused.retireSource(broker);
        due = () -> JournalBlocker.blockUnused(storeDirectory);
      }
      unused.end();
      return;
    }
    if (copied && note(READ).isEmpty() && source.isStill(state.get().toUtf8())) {
      // Releases before 1.2 kept no record. Take it now, before a warning leads to other settings.
      recordRead(source.wasMisread() ? Set.of() : source.parts().keySet(), storeDirectory);
    }
    String checksum;
    if (copied && !(withMessages && canRepeat(state.get().toUtf8()))) {
      checksum = keep(state.get().toUtf8());
      reportLeftBehind(atOnce && !source.isRetired());
    } else {
      checksum = copyNow(withMessages, storeDirectory);
    }
    mark(checksum, storeDirectory);
    if (!wanted) {
      due = unused.exists() ? unused::end : null;
    } else if (atOnce
        || source.isRetired()
        || (!unused.exists() && stores.gate().call(StoreCopy::isUsed))) {
      retire(checksum, storeDirectory);
    } else {
      due = () -> retire(checksum, storeDirectory);
    }
    if (mustRetire) {
      stores.gate().run(store -> MigrationNotes.write(store, RETIRED, Bytes.utf8(checksum)));
    }
  }

  /** Whether {@link #beforeFirstCommit} has work to do. */
  boolean awaitsFirstCommit() {
    return due != null;
  }

  /** Retires the source if that is due. Other callers wait for it. */
  synchronized void beforeFirstCommit() throws IOException {
    if (due != null) {
      try {
        due.run();
      } catch (IOException e) {
        LOG.error("Refusing a client's commit. {}", e.getMessage());
        throw e;
      }
      due = null;
    }
  }

  private Optional<Bytes> note(Bytes key) throws IOException {
    return stores.gate().call(store -> MigrationNotes.read(store, key));
  }

  private boolean foundNothing() throws IOException {
    return note(FOUND).equals(Optional.of(NOTHING));
  }

  private void recordRead(Set<String> parts, Path storeDirectory) throws IOException {
    markScheduler(storeDirectory);
    Bytes names = Bytes.utf8(String.join("/", parts));
    stores.gate().run(store -> MigrationNotes.write(store, READ, names));
  }

  /** The directories that the present settings cover, but those of the copy did not. */
  private List<Path> missed() throws IOException {
    Map<String, Path> parts = new TreeMap<>(source.parts());
    note(READ).ifPresent(names -> List.of(names.toUtf8().split("/", -1)).forEach(parts::remove));
    List<Path> missed = new ArrayList<>(parts.values());
    UnreadJournals.scheduler(broker)
        .map(FormerDirectory::path)
        .filter(path -> !Files.exists(path.resolve(FormerSource.COPIED)))
        .ifPresent(missed::add);
    return unread.relevant(missed);
  }

  /** Releases before 1.2 completed a copy with the wrong element. */
  private boolean wasMisread() throws IOException {
    return note(FOUND).isEmpty() && source.wasMisread() && !missed().isEmpty();
  }

  /** A copy of nothing is repeated if there is something else to read, until the store is used. */
  private boolean canRepeat(String checksum) throws IOException {
    return !source.isRetired()
        && !stores.gate().call(StoreCopy::isUsed)
        && (foundNothing()
            ? !source.isStill(checksum) || !missed().isEmpty()
            : wasMisread() && source.isStill(checksum));
  }

  private Optional<String> leftBehind() throws IOException {
    List<Path> missed = missed();
    if (missed.isEmpty()) {
      return unread.around(source, true);
    }
    return Optional.of(
        wasMisread()
            ? "It was copied with another element in copyFrom, which read none of its messages."
            : "It was copied with other settings, which left out the journals in %s."
                .formatted(UnreadJournals.named(missed)));
  }

  /** After the copy the broker may be in service, so only a retirement is refused. */
  private void reportLeftBehind(boolean retiring) throws IOException {
    Optional<String> problem = leftBehind();
    if (problem.isPresent()) {
      String text = problem.get() + " See 'Complete a partial migration' in migration-cases.md.";
      if (retiring) {
        throw cannotRetire(text, null);
      }
      LOG.warn("The copy of {} may be incomplete. {}", source, text);
    }
  }

  static void refuse(Optional<String> problem) throws IOException {
    if (problem.isPresent()) {
      throw new IOException(problem.get());
    }
  }

  private void skipMissing(boolean begun, boolean copied, boolean mustRetire) throws IOException {
    if (begun) {
      throw new IOException(
          "Cannot restart the interrupted migration: %s is missing. Check that its disk is mounted."
              .formatted(source));
    }
    if (mustRetire) {
      throw cannotRetire(
          "It has no data. Check its directory, and that its disk is mounted.", null);
    }
    boolean gone = copied && !foundNothing();
    if (!gone) {
      refuse(whyMistyped(source, unread));
    }
    LOG.warn(
        "Skipping the migration: {} has no data. {}",
        source,
        gone
            ? "Remove copyFrom if that store was copied and is gone."
            : "If this broker had messages, stop it, and check that directory and its mount. Otherwise remove copyFrom.");
  }

  private String keep(String checksum) throws IOException {
    keepClosed();
    if (!source.isStill(checksum)) {
      if (foundNothing()) {
        requireUnused();
      }
      throw new IOException(
          "%s has changed since the migration, or is a different store, so the Levee store may lack its messages. If the Levee store is from a rehearsal, follow \"After a rehearsal\" in levee/docs/rollback.md. Otherwise move the Levee store away to migrate again, or remove copyFrom to keep the Levee store without those messages."
              .formatted(subject(source)));
    }
    LOG.info("Skipping the migration: {} was already copied into this store", source);
    return checksum;
  }

  private String copyNow(boolean withMessages, Path storeDirectory) throws Exception {
    if (withMessages || (source.target().isEmpty() && !source.isRetired())) {
      Optional<Bytes> earlier = note(STATE).filter(state -> !state.equals(BEGUN));
      refuse(
          whyAlreadyCopied(source, earlier.isPresent() && source.isStill(earlier.get().toUtf8())));
      requireUnused();
      copyAll(withMessages, storeDirectory);
    } else {
      keepClosed();
      LOG.info(
          "Skipping the migration of {}: it was copied before, and this store is to begin empty",
          source);
    }
    String checksum = source.checksum();
    if (withMessages) {
      new UnusedCopy(storeDirectory).begin(checksum, source.roots());
    }
    stores.gate().run(store -> MigrationNotes.write(store, STATE, Bytes.utf8(checksum)));
    return checksum;
  }

  /** The copy is whole all the same. */
  private void mark(String checksum, Path storeDirectory) {
    try {
      source.mark(checksum, storeDirectory);
    } catch (IOException e) {
      LOG.warn("Cannot mark {} as copied: {}", source, e.toString());
    }
  }

  /** Tells a later migration, and the retirement, that these jobs were read. */
  private void markScheduler(Path storeDirectory) {
    try {
      Optional<FormerDirectory> scheduler = UnreadJournals.scheduler(broker);
      if (scheduler.isPresent()) {
        scheduler.get().mark(scheduler.get().checksum(), storeDirectory);
      }
    } catch (IOException e) {
      LOG.warn("Cannot mark the scheduler directory as copied: {}", e.toString());
    }
  }

  private void copyAll(boolean withMessages, Path storeDirectory) throws Exception {
    LOG.info("Starting the migration from {}", source);
    CopyProgress copied = new CopyProgress(givenUp, PROGRESS_INTERVAL);
    try (copied) {
      source.lock();
      source.requirePlausible();
      if (withMessages) {
        refuse(unread.around(source, true)); // before the wrong element writes to the directory
      }
      stores.gate().run(store -> MigrationNotes.write(store, STATE, BEGUN));
      try (FormerStore open = source.open()) {
        if (withMessages) {
          refuse(unread.describe(open.bypassed()));
        }
        new ContentCopy(stores, jobs, broker, copied).run(open, withMessages);
      }
    } catch (Exception e) {
      throw failure(e);
    }
    stores.flush();
    boolean nothing = withMessages && copied.isEmpty();
    stores.gate().run(store -> MigrationNotes.write(store, FOUND, nothing ? NOTHING : SOMETHING));
    recordRead(source.parts().keySet(), storeDirectory);
    if (withMessages && !copied.hasMoreThanJobs()) { // the jobs do not come from copyFrom
      LOG.warn(
          "Copied {} from {}. If you expected more, stop the broker before clients use it, and {}.",
          copied,
          source,
          nothing ? "correct copyFrom" : "follow 'Correct a migration' in migration-cases.md");
    } else {
      LOG.info("Copied {} from {}.", copied, source);
    }
  }

  /** A retired store is left unlocked, so that a broker fails on it instead of waiting. */
  private void keepClosed() {
    try {
      if (!source.isRetired()) {
        source.lock();
      }
    } catch (Exception e) {
      LOG.warn(
          "Cannot lock {}, which was already copied. Another broker may be delivering its messages again: {}",
          source,
          e.toString());
    }
  }

  /** Runs at every later start too, and so completes what a kill interrupted. */
  private void retire(String checksum, Path storeDirectory) throws IOException {
    try {
      if (source.exists() && !source.isRetired()) {
        source.lock();
        if (!source.isStill(checksum)) {
          throw new IOException("It was used after the copy.");
        }
        source.retire(checksum, storeDirectory);
      }
      JournalBlocker.blockOthers(broker, storeDirectory);
      new UnusedCopy(storeDirectory).end();
    } catch (Exception e) {
      throw cannotRetire(e instanceof FileSystemException ? e + "." : e.getMessage(), e);
    }
    source.close();
    LOG.info("Retired {}. No broker can start on it. You can remove copyFrom.", source);
  }

  private IOException cannotRetire(String reason, Exception cause) {
    return new IOException(
        "Cannot retire %s: %s To go on without this step, set retireCopyFrom=false."
            .formatted(source, reason),
        cause);
  }

  /** Releases the lock of the former store. */
  @Override
  public synchronized void close() throws IOException {
    source.close();
  }

  /** The name of the source at the start of a sentence. */
  private static String subject(FormerSource source) {
    String name = source.toString();
    return Character.toUpperCase(name.charAt(0)) + name.substring(1);
  }

  /** {@code here} is whether the copy that its mark records is the one in this store. */
  static Optional<String> whyAlreadyCopied(FormerSource source, boolean here) throws IOException {
    Optional<String> target = source.target();
    if (source.isRetired() && source.exists() && target.isEmpty()) {
      return Optional.of(
          ("%s is blocked, but has changed since a migration or has no mark of one, so its messages"
                  + " may be the only ones. To copy them, first run 'levee unretire' on its"
                  + " directory, with --keep-current if it was copied over a rehearsal. See \"Undo the"
                  + " retirement\" in levee/docs/rollback.md.")
              .formatted(subject(source)));
    }
    if (source.isRetired()) {
      return Optional.of(
          ("%s was retired, but this Levee store is not its copy. Check the directory of the Levee"
                  + " store, and that its disk is mounted. If this is the right Levee store, remove"
                  + " copyFrom.")
              .formatted(subject(source)));
    }
    return target
        .filter(_ -> !here)
        .map(copy ->
            "%s was already copied to %s; a second copy would deliver its messages again. Check that Levee's directory leads to that store, and that its disk is mounted. An active and a standby broker must share one directory. To copy it again, delete its mark %s: a file beside KahaDB's journals, or a row in a JDBC store's table of subscriptions. If this is the right Levee store, remove copyFrom."
                .formatted(subject(source), copy, FormerSource.COPIED));
  }

  private void requireUnused() throws IOException {
    if (stores.gate().call(StoreCopy::isUsed)) {
      throw new IOException(
          "Cannot copy %s: the Levee store has already held messages, subscriptions or scheduled messages. The old messages are not in it. Remove copyFrom and follow 'Move queues into a store that is in use' in migration-cases.md, or, if nothing in the Levee store is needed, move it away."
              .formatted(source));
    }
  }

  /** Whether anything would be lost with it, as when a copy into it is cut off. */
  private static boolean isUsed(MessageStore store) {
    return store.collections().list().stream().anyMatch(StoredJobSchedulers::holdsJobs)
        || store.destinations().stream().anyMatch(info -> isUsed(store, info))
        || store.topics().list().stream().anyMatch(topic -> topic.last() > 0)
        || !store.dtx().list(0, 1).items().isEmpty();
  }

  private static boolean isUsed(MessageStore store, DestinationInfo info) {
    return info.lastSequence() > 0
        || info.delayedCount() > 0
        || (info.destination().kind() == Destination.Kind.TOPIC
            && !store.subscriptions().list(info.destination()).isEmpty());
  }
}
