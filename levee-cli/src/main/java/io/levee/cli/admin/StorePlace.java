package io.levee.cli.admin;

import static io.levee.leveldb.engine.directory.BrokerLayout.NODE_FILE;

import io.levee.activemq.schema.MigrationNotes;
import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.archive.write.TimelineKey;
import io.levee.leveldb.engine.EngineOptions;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.leveldb.engine.OpenedEngine;
import io.levee.leveldb.engine.ReplicaKey;
import io.levee.leveldb.engine.directory.ArchiveDirectory;
import io.levee.leveldb.engine.directory.BrokerLayout;
import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.leveldb.engine.directory.StoreDirectory;
import io.levee.leveldb.engine.directory.TargetChecks;
import io.levee.leveldb.read.DelayedJobs;
import io.levee.store.MessageStore;
import io.levee.store.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The directory of a store. It can be opened here only while it is not in use; {@link Inspection}
 * also reads a running store and a backup.
 *
 * @param path the directory of the store itself
 * @param warnings receives the warnings of each opening
 */
public record StorePlace(Path path, Consumer<String> warnings) {

  private static final long OPENING_FLOOR_BYTES = 64L << 20;

  /**
   * An open merges tables in the background, and a disk that fills up meanwhile ends the process.
   */
  private static final long LOOKING_BYTES = 48L << 20;

  private static final String BALLAST = "levee.ballast";

  /**
   * The store in {@code directory}, which is that of a broker's adapter or of the store itself.
   * Whether there is one, and what is wrong with it, opening tells.
   */
  public static StorePlace in(Path directory, Consumer<String> warnings) {
    return new StorePlace(BrokerLayout.storeIn(directory), warnings);
  }

  public boolean isBackup() throws IOException {
    return StoreDirectory.holdsBackup(path);
  }

  /** Refuses a backup, an archive, and a new store inside an archive. */
  public StorePlace requireNoBackup() throws IOException {
    StoreDirectory.refuseBackup(path);
    if (!StoreDirectory.holdsStore(path)) {
      ArchiveDirectory.requireOutside(path);
    }
    return this;
  }

  /** Opens the store without changing or migrating it. */
  public MessageStore openReadOnly() {
    return openReadOnly(openEngineReadOnly());
  }

  /** Opens the store over {@code engine}, and warns if it holds an incomplete migration. */
  public LevelDbMessageStore openReadOnly(Engine engine) {
    LevelDbMessageStore store = LevelDbMessageStore.openReadOnly(engine, StoreOptions.DEFAULT);
    try {
      incompleteMigration(store).ifPresent(warnings);
    } catch (StoreException e) { // the rest of a damaged store can still be read
      warnOfUnknownMigration(e);
    }
    return store;
  }

  /** For a command that has just written this store from another one. */
  public void warnOfIncompleteMigration() {
    try {
      openReadOnly(LevelDbEngine.openReadOnly(path, StoreOptions.DEFAULT.engineOptions()).engine())
          .close();
    } catch (EngineException | StoreException e) { // the command itself has succeeded
      warnOfUnknownMigration(e);
    }
  }

  void warnOfUnknownMigration(RuntimeException cause) {
    warnings.accept("Cannot check " + path + " for an incomplete migration: " + cause.getMessage());
  }

  /** Says that {@code store} holds only part of a migration; empty if it does not. */
  Optional<String> incompleteMigration(MessageStore store) {
    return MigrationNotes.isIncomplete(path, store)
        ? Optional.of(
            path
                + " holds an incomplete migration, which a broker with copyFrom"
                + " discards and repeats. The old store still has every message.")
        : Optional.empty();
  }

  /** Closes and refuses a store with an incomplete migration, where any change would be lost. */
  private MessageStore writable(MessageStore store) throws IOException {
    try {
      Optional<String> incomplete = incompleteMigration(store);
      if (incomplete.isPresent()) {
        throw new IOException(incomplete.get() + " Nothing was changed.");
      }
      return store;
    } catch (IOException | RuntimeException e) {
      store.close();
      throw e;
    }
  }

  /** Opens what is below the store without changing or migrating it. */
  public Engine openEngineReadOnly() {
    return reported(LevelDbEngine.openReadOnly(path, StoreOptions.DEFAULT.engineOptions()));
  }

  /**
   * Refuses a backup, the store of a cluster's node, running or not, and for root the store of
   * another user. Every opening for writing does so too; call this to fail before a question or
   * other work.
   */
  public void requireWritable() throws IOException {
    requireNoBackup();
    if (isOfNode()) {
      throw replicaRefused();
    }
    RootGuard.requireOwn(path);
  }

  /** Whether the store is in the directory of a cluster's node. */
  public boolean isOfNode() throws IOException {
    Path real = Files.exists(path) ? path.toRealPath() : path;
    return Files.exists(real.resolve(NODE_FILE))
        || (path.endsWith(BrokerLayout.STORE) && Files.exists(path.resolveSibling(NODE_FILE)))
        || (real.endsWith(BrokerLayout.STORE) && Files.exists(real.resolveSibling(NODE_FILE)));
  }

  private StoreException replicaRefused() {
    return new StoreException(
        StoreException.Code.DIRECTORY_UNUSABLE,
        ("Cannot change %s: it belongs to a node of a cluster, and would differ from the other"
                + " nodes. Make the change through the active broker, as the edits do with"
                + " --online, or run 'levee cluster detach' to make it a single store.")
            .formatted(path));
  }

  /** Opens the store. Nothing in it expires or is tidied up meanwhile. */
  public MessageStore open() throws IOException {
    return open(jobs -> {});
  }

  /** Like {@link #open()}, and gives {@code opened} the delayed jobs before the first commit. */
  public MessageStore open(Consumer<DelayedJobs> opened) throws IOException {
    StoreOptions options =
        StoreOptions.DEFAULT.withDiskReserveBytes(0).withHousekeepingIntervalMillis(0);
    LevelDbMessageStore store = LevelDbMessageStore.open(openEngine(), options);
    opened.accept(store.delayedJobs());
    return writable(store);
  }

  /**
   * Opens the store to work with it, and makes one where the directory is missing or empty. What it
   * declares to expire does so meanwhile.
   */
  public MessageStore openOrMake() throws IOException {
    requireWritable();
    boolean toMake = isVacant();
    if (toMake) {
      TargetChecks.requireOutsideStores(path);
    }
    return writable(
        toMake
            ? LevelDbMessageStore.open(path, StoreOptions.DEFAULT.withCreateIfMissing(true))
            : LevelDbMessageStore.open(openEngine(), StoreOptions.DEFAULT));
  }

  /** Whether {@link #openOrMake} would make a store. */
  boolean isVacant() throws IOException {
    return !Files.isDirectory(path) || DurableFiles.list(path).isEmpty();
  }

  /**
   * Opens what is below the store. On a disk without room for the opening itself it is refused, for
   * that would end the process.
   */
  public Engine openEngine() throws IOException {
    requireWritable();
    if (Files.exists(path)) {
      requireRoom(Files.getFileStore(path).getUsableSpace());
    }
    Path ballast = path.resolve(BALLAST);
    long ballastBytes = Files.exists(ballast) ? Files.size(ballast) : 0;
    // The next start archives what is written here, and applies its own limit to the backlog.
    EngineOptions options =
        StoreOptions.DEFAULT
            .engineOptions()
            .withDiskReserve(OPENING_FLOOR_BYTES, ballastBytes)
            .withLogRetention(Optional.of(new TimelineKey.Retention(Long.MAX_VALUE)));
    return reported(LevelDbEngine.openExisting(path, options, this::refuseReplica));
  }

  /** Catches a store that was moved or copied out of its node's directory. */
  private void refuseReplica(Engine view) {
    if (view.get(ReplicaKey.bytes()).isPresent()) {
      throw replicaRefused();
    }
  }

  private Engine reported(OpenedEngine opened) {
    if (opened.report().migrated()) {
      warnings.accept("Migrated the store in " + path + " to storage format 2.");
    }
    opened.report().warnings(path).forEach(warnings);
    return opened.engine();
  }

  /** Asked before the ballast is touched, which is there for the broker and not for a look. */
  static void requireRoom(long usableBytes) throws IOException {
    if (usableBytes < LOOKING_BYTES) {
      throw new IOException(
          "Cannot open the store: %d bytes are free and %d are needed. Free some disk space."
              .formatted(usableBytes, LOOKING_BYTES));
    }
  }
}
