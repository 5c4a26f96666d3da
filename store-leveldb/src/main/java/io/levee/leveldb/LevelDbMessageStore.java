package io.levee.leveldb;

import io.levee.engine.Engine;
import io.levee.leveldb.change.Intent;
import io.levee.leveldb.commit.StoreGateway;
import io.levee.leveldb.damage.DamagedRecords;
import io.levee.leveldb.edit.StoreEditor;
import io.levee.leveldb.read.DelayedJobs;
import io.levee.leveldb.transaction.BufferedTransaction;
import io.levee.leveldb.transaction.StreamingContentWriter;
import io.levee.store.ArchiveStatus;
import io.levee.store.Bytes;
import io.levee.store.Collections;
import io.levee.store.CommitDurability;
import io.levee.store.Content;
import io.levee.store.ContentWriter;
import io.levee.store.DeadLetters;
import io.levee.store.Delays;
import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import io.levee.store.DestinationOptions;
import io.levee.store.DiskUse;
import io.levee.store.DtxStore;
import io.levee.store.Internal;
import io.levee.store.Message;
import io.levee.store.MessageIdentity;
import io.levee.store.MessageStore;
import io.levee.store.Page;
import io.levee.store.PageRequest;
import io.levee.store.Position;
import io.levee.store.ProgressListener;
import io.levee.store.Scrubber;
import io.levee.store.StoreException;
import io.levee.store.StoreMetrics;
import io.levee.store.StoreStatus;
import io.levee.store.StoreTransaction;
import io.levee.store.StoredMessage;
import io.levee.store.Subscriptions;
import io.levee.store.WorkQueue;
import io.levee.store.WorkQueueOptions;
import io.levee.store.topic.Topics;
import io.levee.store.worker.StreamedBodies;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The {@link MessageStore} on LevelDB. Get one from {@link #open(Path, StoreOptions)}. Methods
 * without a description here are described in {@code MessageStore}, in {@code levee-store-api}.
 */
public final class LevelDbMessageStore implements MessageStore {

  final StoreComponents parts;

  /** An operator may not remove these. A work queue is never closed, so each may be in use. */
  private final Set<Destination> workQueues = ConcurrentHashMap.newKeySet();

  private final StoreGateway gateway;
  private final Optional<Path> home;
  private final DamagedRecords damagedRecords;

  private LevelDbMessageStore(StoreComponents parts) {
    this(parts, null);
  }

  private LevelDbMessageStore(StoreComponents parts, Path directory) {
    this.home = Optional.ofNullable(directory);
    this.parts = parts;
    this.gateway = parts.gateway;
    Intent channel = new Intent.Declare(DamagedRecords.CHANNEL, DestinationOptions.DEFAULT, true);
    this.damagedRecords =
        new DamagedRecords(
            this, parts.engine, parts.visible, parts.damaged, () -> parts.gateway.execute(channel));
    parts.edits.acceptUnlessBrokers(new StoreEditor(this, workQueues::contains));
  }

  /**
   * Opens the store in {@code directory}, or creates one if the directory is missing or empty. A
   * store of format 1 is migrated.
   *
   * <p>Unless {@link StoreOptions#withCreateIfMissing} is true, a store on a volume of its own is
   * recorded in {@code XDG_STATE_HOME} or {@code ~/.local/state}, and no other takes its place
   * while that volume is unmounted.
   *
   * @throws StoreException {@code DIRECTORY_LOCKED}, {@code DIRECTORY_UNUSABLE}, {@code
   *     NEWER_FORMAT}, {@code CORRUPT}, {@code NATIVE_LIBRARY}, {@code DISK_FULL}; nothing was
   *     changed
   */
  public static LevelDbMessageStore open(Path directory, StoreOptions options) {
    return new LevelDbMessageStore(StoreOpener.open(directory, options), directory);
  }

  /**
   * Opens the store in {@code directory}, but never creates one. Use it where a missing store
   * should be an error, for example on a disk that might not be mounted.
   *
   * @throws StoreException as {@link #open(Path, StoreOptions)}; {@code DIRECTORY_UNUSABLE} if
   *     there is no store
   */
  public static LevelDbMessageStore openExisting(Path directory, StoreOptions options) {
    return new LevelDbMessageStore(StoreOpener.openExisting(directory, options), directory);
  }

  /**
   * Opens the store in {@code directory} without writing anything there, so it may be on a
   * read-only mount. A store of format 1 is not migrated. Writers are locked out until the close.
   *
   * <p>Every change is refused with {@code READ_ONLY}. Nothing expires, and delayed messages that
   * are due stay delayed.
   *
   * @throws StoreException as {@link #openExisting}
   */
  public static LevelDbMessageStore openReadOnly(Path directory, StoreOptions options) {
    return new LevelDbMessageStore(StoreOpener.openReadOnly(directory, options), directory);
  }

  /** Like {@link #open(Engine, StoreOptions)}, but never writes to {@code engine}. */
  @Internal
  public static LevelDbMessageStore openReadOnly(Engine engine, StoreOptions options) {
    return new LevelDbMessageStore(StoreOpener.openReadOnly(engine, options));
  }

  /**
   * Opens the store in {@code engine} and takes ownership of the engine. The engine is closed when
   * the store is closed, or if opening fails.
   */
  @Internal
  public static LevelDbMessageStore open(Engine engine, StoreOptions options) {
    return new LevelDbMessageStore(StoreOpener.open(engine, options));
  }

  // Destinations.

  @Override
  public DestinationInfo declare(
      Destination destination, DestinationOptions options, CommitDurability durability) {
    return parts.destinations.declare(destination, options, durability);
  }

  @Override
  @Internal
  public void addPriorityLanes(Destination queue) {
    parts.destinations.addPriorityLanes(queue);
  }

  @Override
  public boolean remove(Destination destination) {
    boolean removed = parts.destinations.remove(destination);
    workQueues.remove(destination);
    return removed;
  }

  @Override
  public Optional<DestinationInfo> find(Destination destination) {
    return parts.destinations.find(destination);
  }

  @Override
  public List<DestinationInfo> destinations() {
    return parts.destinations.list();
  }

  @Override
  public long purge(Destination destination) {
    return parts.destinations.purge(destination);
  }

  // Writing.

  @Override
  public StoreTransaction begin() {
    gateway.requireOpen();
    return new BufferedTransaction(
        gateway, parts.options.maxTransactionBytes(), parts.topics, parts.collections);
  }

  @Override
  public ContentWriter newContent() {
    gateway.requireOpen();
    return StreamedBodies.track(
        this,
        new StreamingContentWriter(
            gateway,
            parts.image.takeContentId(),
            parts.options.chunkBytes(),
            parts.options.maxBodyBytes(),
            parts.options.maxTransactionBytes()));
  }

  @Override
  public void discard(Content content) {
    gateway.execute(new Intent.DiscardContent(content));
  }

  @Override
  public List<Content> writeContents(List<Bytes> payloads) {
    return StreamedBodies.track(this, parts.contentBatches.write(payloads));
  }

  @Override
  public Bytes readContent(Content content) {
    return gateway.reading(() -> parts.bodies.read(content));
  }

  @Override
  public void discardAll(List<Content> contents) {
    parts.contentBatches.discard(contents);
  }

  @Override
  public void flush() {
    gateway.execute(List.of(), CommitDurability.SYNC);
  }

  // Reading.

  @Override
  public Page<StoredMessage> browse(Destination destination, PageRequest request) {
    return gateway.reading(() -> parts.messages.page(parts.visible.require(destination), request));
  }

  @Override
  public Optional<StoredMessage> read(Position position) {
    return gateway.reading(() -> parts.messages.read(position));
  }

  @Override
  public Optional<Bytes> readChunk(Position position, long offset) {
    return gateway.reading(() -> parts.bodies.chunk(position, offset));
  }

  @Override
  public Optional<InputStream> openBody(Position position) {
    return gateway.reading(() -> parts.bodies.open(position));
  }

  @Override
  public List<Position> locate(MessageIdentity identity) {
    return gateway.reading(() -> parts.messages.locate(identity));
  }

  @Override
  public Optional<Position> locate(Destination destination, MessageIdentity identity) {
    return gateway.reading(() ->
        parts.visible.find(destination).flatMap(view -> parts.messages.locate(view, identity)));
  }

  @Override
  public OptionalLong lastProducerSequence(Bytes producer) {
    return parts.producers.lastSequence(producer);
  }

  @Override
  public Optional<Message> retained(Destination destination) {
    return parts.destinations.retained(destination);
  }

  @Override
  public List<Destination> retainedDestinations() {
    return parts.destinations.retainedDestinations();
  }

  @Override
  public WorkQueue workQueue(Destination queue, WorkQueueOptions options) {
    WorkQueue opened = parts.workQueues.open(this, queue, options);
    workQueues.add(queue);
    return opened;
  }

  @Override
  public Delays delays() {
    return parts.delays;
  }

  @Override
  public DeadLetters deadLetters() {
    return parts.deadLetters;
  }

  @Override
  public Subscriptions subscriptions() {
    return parts.subscriptions;
  }

  @Override
  public DtxStore dtx() {
    return parts.dtx;
  }

  @Override
  public Collections collections() {
    return parts.collections;
  }

  @Override
  public Topics topics() {
    return parts.topics;
  }

  // Upkeep.

  @Override
  public List<Position> expired(long nowMillis, int limit) {
    return gateway.reading(() -> parts.expiry.find(nowMillis, limit));
  }

  @Override
  public int expire(long nowMillis, int limit) {
    return gateway.reading(() -> parts.expiry.expire(nowMillis, limit));
  }

  /**
   * Runs one round of housekeeping on the calling thread: expires messages, erases purged data,
   * cleans up topics and compacts. The store normally does this in the background. Call it in
   * tests, or if {@link StoreOptions#withHousekeepingIntervalMillis} has set 0.
   */
  public void runHousekeeping() {
    gateway.requireMayWait();
    gateway.reading(() -> {
      parts.housekeeper.runOnce();
      return null;
    });
  }

  @Override
  public StoreStatus status() {
    return parts.monitor.status();
  }

  @Override
  public StoreMetrics metrics() {
    return parts.monitor.metrics();
  }

  @Override
  public DiskUse diskUse(int limit) {
    return parts.monitor.diskUse(limit);
  }

  @Override
  public void reclaimSpace() {
    gateway.reading(() -> {
      parts.compactions.hurry();
      return null;
    });
  }

  @Override
  public Optional<Scrubber> scrubber() {
    return parts.engine.service(Scrubber.class);
  }

  @Override
  public Optional<ArchiveStatus> archiveStatus() {
    return parts.archiveStatus();
  }

  /**
   * Waits until the archive can restore every commit that was confirmed before the call. {@link
   * #close} waits up to 5 seconds for the last commits, and leaves the rest to the next opening.
   *
   * @return false if the time is up, or the store has closed or failed
   * @throws IllegalStateException if the store writes no archive
   */
  public boolean awaitArchived(Duration timeout) throws InterruptedException {
    gateway.requireMayWait();
    return parts
        .archiver
        .orElseThrow(() ->
            new IllegalStateException(
                "The store writes no archive. Open it for writing, with StoreOptions.withArchive."))
        .await(timeout);
  }

  /** Returns the delayed jobs and waiting retries, for Levee's tools. */
  @Internal
  public DelayedJobs delayedJobs() {
    return parts.delayedJobs;
  }

  /** Returns what names damaged messages and sets them aside, for Levee's adapter and tools. */
  @Internal
  public DamagedRecords damagedRecords() {
    return damagedRecords;
  }

  /**
   * Writes a consistent copy of this store into {@code directory}, which must be missing or empty.
   * The copy opens like a closed store. It has every commit that was confirmed before the call, and
   * no partial commit. Commits continue during the call.
   *
   * <p>The copy shares no file with this store. For repeated copies, {@link #backupTo} writes less.
   *
   * @throws StoreException {@code DIRECTORY_UNUSABLE} or {@code DISK_FULL} if the copy cannot be
   *     written, which does not affect this store; {@code READ_ONLY} if it was opened read-only
   */
  public void checkpointTo(Path directory) {
    Objects.requireNonNull(directory, "directory");
    gateway.reading(() -> {
      parts.engine.checkpointTo(directory);
      return directory;
    });
  }

  /** Like {@link #backupTo(Path, ProgressListener)}, without reporting progress. */
  public BackupInfo backupTo(Path destination) {
    return backupTo(destination, ProgressListener.NONE);
  }

  /**
   * Backs this store up while commits go on. {@link StoreBackup#create} describes the destination,
   * the result and the errors. A {@link #close} ends the backup with {@code STORE_CLOSED}.
   *
   * @param progress must not write to this store or close it
   */
  public BackupInfo backupTo(Path destination, ProgressListener progress) {
    gateway.requireOpen();
    return StoreBackup.create(parts, home, destination, progress);
  }

  @Override
  public void close() {
    parts.close();
  }
}
