package io.levee.leveldb;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.leveldb.change.Image;
import io.levee.leveldb.change.Intent;
import io.levee.leveldb.commit.Access;
import io.levee.leveldb.commit.Committer;
import io.levee.leveldb.commit.Errors;
import io.levee.leveldb.damage.DamagedMessages;
import io.levee.leveldb.engine.EngineOptions;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.leveldb.engine.OpenReport;
import io.levee.leveldb.engine.OpenedEngine;
import io.levee.leveldb.expiry.ExpiryChore;
import io.levee.leveldb.expiry.ExpiryWatermark;
import io.levee.leveldb.housekeeping.CompactChore;
import io.levee.leveldb.housekeeping.DeadSpace;
import io.levee.leveldb.housekeeping.EraseChore;
import io.levee.leveldb.housekeeping.EraseItemsChore;
import io.levee.leveldb.housekeeping.Housekeeper;
import io.levee.leveldb.housekeeping.LeftOverContentChore;
import io.levee.leveldb.housekeeping.SweepChore;
import io.levee.leveldb.housekeeping.TopicChore;
import io.levee.leveldb.housekeeping.TopicCompactionChore;
import io.levee.leveldb.housekeeping.WatermarkChore;
import io.levee.leveldb.key.FormatRecord;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.ProducerRecord;
import io.levee.leveldb.key.RetainedRecord;
import io.levee.leveldb.measure.Measures;
import io.levee.leveldb.measure.StoreLog;
import io.levee.leveldb.monitor.DiskUseReader;
import io.levee.leveldb.monitor.Monitor;
import io.levee.leveldb.read.BodyReader;
import io.levee.leveldb.read.CollectionReader;
import io.levee.leveldb.read.DeadLetterReader;
import io.levee.leveldb.read.MessageReader;
import io.levee.leveldb.read.SubscriptionReader;
import io.levee.leveldb.recovery.Recovery;
import io.levee.leveldb.topic.StoredTopics;
import io.levee.leveldb.topic.TopicPages;
import io.levee.leveldb.transaction.BufferedTransaction;
import io.levee.leveldb.transaction.ContentBatches;
import io.levee.leveldb.transaction.StreamingContentWriter;
import io.levee.leveldb.visible.Visible;
import io.levee.leveldb.visible.Visible.DestinationView;
import io.levee.leveldb.xa.Branches;
import io.levee.store.Bytes;
import io.levee.store.Collections;
import io.levee.store.CommitDurability;
import io.levee.store.Content;
import io.levee.store.ContentWriter;
import io.levee.store.DeadLetters;
import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import io.levee.store.DestinationOptions;
import io.levee.store.DiskUse;
import io.levee.store.DtxStore;
import io.levee.store.Message;
import io.levee.store.MessageIdentity;
import io.levee.store.MessageStore;
import io.levee.store.Page;
import io.levee.store.PageRequest;
import io.levee.store.Position;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import io.levee.store.StoreMetrics;
import io.levee.store.StoreStatus;
import io.levee.store.StoreTransaction;
import io.levee.store.StoredMessage;
import io.levee.store.Subscriptions;
import io.levee.store.topic.Topics;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The message store on an ordered map: wires the committer, the readers and the housekeeper, and
 * answers what needs none of them.
 */
public final class LevelDbMessageStore implements MessageStore {

  private static final Logger log = LoggerFactory.getLogger(StoreLog.NAME);

  private final Engine engine;
  private final StoreOptions options;
  private final Image image;
  private final boolean readOnly;
  private final Visible visible = new Visible();
  private final Committer committer;
  private final Access access;
  private final Housekeeper housekeeper;
  private final MessageReader messages;
  private final BodyReader bodies;
  private final ContentBatches contentBatches;
  private final ExpiryChore expiry;
  private final DeadLetters deadLetters;
  private final Subscriptions subscriptions;
  private final DtxStore dtx;
  private final Monitor monitor;
  private final Collections collections;
  private final StoredTopics topics;

  /**
   * Opens the store in {@code directory}, or creates it when there is none and the directory is
   * missing or empty. A store of format 1 is migrated, after which older releases cannot open it.
   *
   * @throws StoreException {@code DIRECTORY_LOCKED}, {@code DIRECTORY_UNUSABLE}, {@code
   *     NEWER_FORMAT}, {@code CORRUPT}, {@code NATIVE_LIBRARY}, {@code DISK_FULL}; nothing was
   *     changed
   */
  public static LevelDbMessageStore open(Path directory, StoreOptions options) {
    return open(directory, options, LevelDbEngine::open);
  }

  /**
   * Opens the store in {@code directory}, and makes none: for one that was there, where an empty
   * one in its place would be worse than an error.
   *
   * @throws StoreException as {@link #open(Path, StoreOptions)}; {@code DIRECTORY_UNUSABLE} when
   *     there is no store
   */
  public static LevelDbMessageStore openExisting(Path directory, StoreOptions options) {
    return open(directory, options, LevelDbEngine::openExisting);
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
    return openReadOnly(
        openEngine(directory, () -> LevelDbEngine.openReadOnly(directory, options.engineOptions())),
        options);
  }

  /** As {@link #open(Engine, StoreOptions)}, but never writes to {@code engine}. */
  public static LevelDbMessageStore openReadOnly(Engine engine, StoreOptions options) {
    return start(engine, options.withHousekeepingIntervalMillis(0), Optional.empty(), true);
  }

  private interface EngineOpener {
    OpenedEngine open(Path directory, EngineOptions options, Consumer<Engine> check);
  }

  /** Loads the image before the engine changes any file, so that a refusal changes nothing. */
  private static LevelDbMessageStore open(Path directory, StoreOptions options, EngineOpener how) {
    AtomicReference<Optional<Image>> loaded = new AtomicReference<>(Optional.empty());
    Consumer<Engine> load = view -> loaded.set(load(view, options));
    Engine engine = openEngine(directory, () -> how.open(directory, options.engineOptions(), load));
    return start(engine, options, loaded.get(), false);
  }

  /** Empty if nothing was ever written. */
  private static Optional<Image> load(Engine engine, StoreOptions options) {
    Recovery recovery = new Recovery(engine, options.maxProducers());
    return recovery.format().map(format -> recovery.load());
  }

  private static Engine openEngine(Path directory, Supplier<OpenedEngine> opening) {
    OpenedEngine opened;
    try {
      opened = opening.get();
    } catch (EngineException e) {
      throw Errors.of(e);
    }
    OpenReport report = opened.report();
    if (report.created()) {
      log.info("Created a Levee store in {}.", directory);
    }
    if (report.migrated()) {
      log.info(
          "Migrated the store in {} to storage format 2. Older releases cannot open it.",
          directory);
    }
    report.warnings(directory).forEach(log::warn);
    return opened.engine();
  }

  /**
   * Opens the store in {@code engine}, which it owns from then on: it is closed with the store, and
   * when opening fails.
   */
  public static LevelDbMessageStore open(Engine engine, StoreOptions options) {
    return start(engine, options, Optional.empty(), false);
  }

  private static LevelDbMessageStore start(
      Engine engine, StoreOptions options, Optional<Image> loaded, boolean readOnly) {
    LevelDbMessageStore store;
    try {
      Image image = loaded.or(() -> load(engine, options)).orElseGet(() -> create(engine, options));
      store = new LevelDbMessageStore(engine, options, image, readOnly);
    } catch (EngineException e) {
      engine.close();
      throw Errors.of(e);
    } catch (RuntimeException | Error e) {
      engine.close();
      throw e;
    }
    try {
      store.committer.start();
      store.housekeeper.start();
    } catch (RuntimeException | Error e) { // no memory for a thread, perhaps
      store.close();
      throw e;
    }
    return store;
  }

  private static Image create(Engine engine, StoreOptions options) {
    Committer.create(
        engine,
        new FormatRecord(FormatRecord.VERSION, UUID.randomUUID(), options.clock().millis()));
    return new Recovery(engine, options.maxProducers()).load();
  }

  private LevelDbMessageStore(
      Engine unmeasured, StoreOptions options, Image image, boolean readOnly) {
    this.options = options;
    this.image = image;
    this.readOnly = readOnly;
    visible.open(image.everything());
    Measures measures = new Measures(unmeasured, options.clock(), System::nanoTime);
    engine = measures.engine();
    DeadSpace deadSpace = new DeadSpace();
    ExpiryWatermark watermark = new ExpiryWatermark();
    committer =
        new Committer(
            measures,
            image,
            visible,
            (key, deleted) -> {
              deadSpace.note(key, deleted);
              watermark.note(key, deleted);
            },
            options.commitSettings(),
            readOnly);
    access = new Access(committer);
    DamagedMessages damaged = new DamagedMessages(options.skipDamagedMessages());
    messages = new MessageReader(engine, visible, options.inlineBytes(), damaged, image.outlines());
    bodies = new BodyReader(engine, messages);
    contentBatches = new ContentBatches(access, image::takeContentId, options.chunkBytes());
    expiry = new ExpiryChore(access, engine, visible, watermark, options.clock());
    deadLetters = new DeadLetterReader(access, engine, visible, messages);
    subscriptions = new SubscriptionReader(access, visible, messages);
    dtx = new Branches(access, engine, visible);
    CompactChore compactions = new CompactChore(engine, visible, deadSpace);
    monitor =
        new Monitor(
            measures,
            access,
            committer,
            visible,
            new DiskUseReader(engine, visible, image.unfinished(), compactions),
            options.diskReserveBytes());
    collections = new CollectionReader(access, engine, visible.collections(), damaged);
    TopicPages pages = new TopicPages(engine, visible.topics(), options.clock());
    topics = new StoredTopics(access, visible.topics(), pages, image::takeContentId);
    housekeeper =
        new Housekeeper(
            options.housekeepingIntervalMillis(),
            () -> committer.failure().isPresent(),
            new LeftOverContentChore(access, engine, image.unfinishedContents()),
            expiry,
            new WatermarkChore(access, engine, visible),
            new SweepChore(access, engine, visible),
            new EraseChore(access, engine, visible),
            new EraseItemsChore(access, engine, visible.collections()),
            new TopicChore(access, engine, topics),
            new TopicCompactionChore(access, engine, visible.topics(), options.clock()),
            compactions);
  }

  // Destinations.

  @Override
  public DestinationInfo declare(
      Destination destination, DestinationOptions options, CommitDurability durability) {
    Objects.requireNonNull(options, "options");
    Optional<DestinationInfo> declared = find(destination);
    if (declared.filter(info -> info.options().equals(options)).isPresent()) {
      return declared.get();
    }
    access.execute(List.of(new Intent.Declare(destination, options, false)), durability);
    return find(destination)
        .orElseThrow(
            () ->
                new StoreException(
                    Code.UNKNOWN_DESTINATION,
                    destination + " was removed while it was being declared."));
  }

  @Override
  public boolean remove(Destination destination) {
    return access.execute(new Intent.Remove(destination)).appliedCount() == 1;
  }

  @Override
  public Optional<DestinationInfo> find(Destination destination) {
    return access.reading(() -> visible.find(destination).map(visible::info));
  }

  @Override
  public List<DestinationInfo> destinations() {
    return access.reading(() -> visible.destinations().stream().map(visible::info).toList());
  }

  @Override
  public long purge(Destination destination) {
    AtomicLong count = new AtomicLong();
    access.execute(new Intent.Purge(destination, count::set));
    return count.get();
  }

  // Writing.

  @Override
  public StoreTransaction begin() {
    access.requireOpen();
    return new BufferedTransaction(access, options.maxTransactionBytes(), topics, collections);
  }

  @Override
  public ContentWriter newContent() {
    access.requireOpen();
    return new StreamingContentWriter(
        access, image.takeContentId(), options.chunkBytes(), options.maxBodyBytes());
  }

  @Override
  public void discard(Content content) {
    access.execute(new Intent.DiscardContent(content));
  }

  @Override
  public List<Content> writeContents(List<Bytes> payloads) {
    return contentBatches.write(payloads);
  }

  @Override
  public void discardAll(List<Content> contents) {
    contentBatches.discard(contents);
  }

  /**
   * From now on, an interrupted thread keeps waiting for its write instead of failing with {@code
   * INTERRUPTED}, and keeps its interrupt status. For callers that cannot handle an unknown
   * outcome.
   */
  public void makeWritesUninterruptible() {
    access.makeUninterruptible();
  }

  @Override
  public void flush() {
    access.execute(List.of(), CommitDurability.SYNC);
  }

  // Reading.

  @Override
  public Page<StoredMessage> browse(Destination destination, PageRequest request) {
    return access.reading(() -> messages.page(visible.require(destination), request));
  }

  @Override
  public Optional<StoredMessage> read(Position position) {
    return access.reading(() -> messages.read(position));
  }

  @Override
  public Optional<Bytes> readChunk(Position position, long offset) {
    return access.reading(() -> bodies.chunk(position, offset));
  }

  @Override
  public Optional<InputStream> openBody(Position position) {
    return access.reading(() -> bodies.open(position));
  }

  @Override
  public List<Position> locate(MessageIdentity identity) {
    return access.reading(() -> messages.locate(identity));
  }

  @Override
  public Optional<Position> locate(Destination destination, MessageIdentity identity) {
    return access.reading(
        () -> visible.find(destination).flatMap(view -> messages.locate(view, identity)));
  }

  @Override
  public OptionalLong lastProducerSequence(Bytes producer) {
    byte[] key = Keys.producer(producer);
    OptionalLong last =
        access.reading(
            () ->
                engine
                    .get(key)
                    .map(stored -> ProducerRecord.fromBytes(key, stored))
                    .map(ProducerRecord::lastSequence)
                    .map(OptionalLong::of)
                    .orElse(OptionalLong.empty()));
    if (access.mayWait()) {
      // A write that is just being forced can be read already, and may still be lost.
      access.execute(List.of(), CommitDurability.BUFFERED);
    }
    return last;
  }

  @Override
  public Optional<Message> retained(Destination destination) {
    return access.reading(() -> visible.find(destination).flatMap(this::retained));
  }

  private Optional<Message> retained(DestinationView view) {
    byte[] key = Keys.retained(view.id());
    return engine.get(key).map(stored -> RetainedRecord.fromBytes(key, stored).message());
  }

  @Override
  public List<Destination> retainedDestinations() {
    return access.reading(
        () ->
            visible.destinations().stream()
                .filter(view -> view.counters().retained())
                .map(DestinationView::destination)
                .toList());
  }

  @Override
  public DeadLetters deadLetters() {
    return deadLetters;
  }

  @Override
  public Subscriptions subscriptions() {
    return subscriptions;
  }

  @Override
  public DtxStore dtx() {
    return dtx;
  }

  @Override
  public Collections collections() {
    return collections;
  }

  @Override
  public Topics topics() {
    return topics;
  }

  // Upkeep.

  @Override
  public List<Position> expired(long nowMillis, int limit) {
    return access.reading(() -> expiry.find(nowMillis, limit));
  }

  @Override
  public int expire(long nowMillis, int limit) {
    return access.reading(() -> expiry.expire(nowMillis, limit));
  }

  /**
   * Does in the calling thread what the store does by itself at intervals: expires, erases what was
   * purged, sweeps topics, compacts. For a store that was opened with an interval of 0, and tests.
   */
  public void runHousekeeping() {
    access.requireMayWait();
    access.reading(
        () -> {
          housekeeper.runOnce();
          return null;
        });
  }

  @Override
  public StoreStatus status() {
    return monitor.status();
  }

  @Override
  public StoreMetrics metrics() {
    return monitor.metrics();
  }

  @Override
  public DiskUse diskUse(int limit) {
    return monitor.diskUse(limit);
  }

  /**
   * Writes a consistent copy of this store into {@code directory}, which must be missing or empty.
   * The copy opens like a closed store. It has every commit that was confirmed before the call, and
   * no part of a commit without the rest. Commits go on meanwhile.
   *
   * <p>On the same file system the copy shares its full log segments with the store by hard links.
   *
   * @throws StoreException {@code DIRECTORY_UNUSABLE} or {@code DISK_FULL} if the copy cannot be
   *     written, which does not affect this store; {@code READ_ONLY} if it was opened read-only
   */
  public void checkpointTo(Path directory) {
    Objects.requireNonNull(directory, "directory");
    access.reading(
        () -> {
          engine.checkpointTo(directory);
          return directory;
        });
  }

  @Override
  public void close() {
    access.requireMayWait();
    if (access.close()) {
      visible.topics().wake();
      housekeeper.stop();
      committer.stop();
      try {
        turnLogIntoTable();
      } finally {
        closeEngine();
      }
    }
  }

  private void closeEngine() {
    try {
      engine.close();
    } catch (EngineException e) {
      throw Errors.of(e);
    }
  }

  /**
   * Compacting where no key lies makes the index write its buffer out as a table, so the next
   * opening has no log to read. A damaged table could prevent that.
   */
  private void turnLogIntoTable() {
    if (readOnly
        || committer.failure().isPresent()
        || options.skipDamagedMessages()
        || engine.usableDiskBytes() < options.diskReserveBytes()) {
      return;
    }
    try {
      engine.compact(Keys.BEYOND_ALL);
    } catch (EngineException e) {
      log.warn(
          "Could not flush the index on close; the next open will replay its log: {}",
          e.getMessage());
    }
  }
}
