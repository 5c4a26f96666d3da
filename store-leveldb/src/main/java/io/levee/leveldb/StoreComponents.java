package io.levee.leveldb;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.leveldb.archive.write.Archiver;
import io.levee.leveldb.archive.write.TimelineKey;
import io.levee.leveldb.archive.write.ToolStamps;
import io.levee.leveldb.change.Image;
import io.levee.leveldb.commit.BatchStamps;
import io.levee.leveldb.commit.Committer;
import io.levee.leveldb.commit.EngineErrors;
import io.levee.leveldb.commit.StoreGateway;
import io.levee.leveldb.damage.DamagedMessages;
import io.levee.leveldb.expiry.ExpiryChore;
import io.levee.leveldb.expiry.ExpiryWatermark;
import io.levee.leveldb.housekeeping.CompactChore;
import io.levee.leveldb.housekeeping.DeadSpace;
import io.levee.leveldb.housekeeping.DueJobsChore;
import io.levee.leveldb.housekeeping.EraseChore;
import io.levee.leveldb.housekeeping.EraseItemsChore;
import io.levee.leveldb.housekeeping.Housekeeper;
import io.levee.leveldb.housekeeping.LeftOverContentChore;
import io.levee.leveldb.housekeeping.LiveData;
import io.levee.leveldb.housekeeping.SweepChore;
import io.levee.leveldb.housekeeping.WatermarkChore;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.lease.CrashIsolation;
import io.levee.leveldb.lease.WorkQueues;
import io.levee.leveldb.measure.Measures;
import io.levee.leveldb.measure.StoreLog;
import io.levee.leveldb.monitor.DiskUseReader;
import io.levee.leveldb.monitor.Monitor;
import io.levee.leveldb.read.BodyReader;
import io.levee.leveldb.read.CollectionReader;
import io.levee.leveldb.read.DeadLetterReader;
import io.levee.leveldb.read.DelayReader;
import io.levee.leveldb.read.DelayedJobs;
import io.levee.leveldb.read.DestinationCatalog;
import io.levee.leveldb.read.MessageReader;
import io.levee.leveldb.read.ProducerReader;
import io.levee.leveldb.read.SubscriptionReader;
import io.levee.leveldb.topic.StoredTopics;
import io.levee.leveldb.topic.TopicPages;
import io.levee.leveldb.topic.housekeeping.TopicChore;
import io.levee.leveldb.topic.housekeeping.TopicCompactionChore;
import io.levee.leveldb.transaction.ContentBatches;
import io.levee.leveldb.visible.Visible;
import io.levee.leveldb.xa.Branches;
import io.levee.store.ArchiveStatus;
import io.levee.store.Collections;
import io.levee.store.DeadLetters;
import io.levee.store.Delays;
import io.levee.store.DtxStore;
import io.levee.store.StoreException;
import io.levee.store.Subscriptions;
import io.levee.store.worker.LeaseTiming;
import io.levee.store.worker.MonotonicClock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Wires together the parts of one open store, and starts and stops them in the right order. */
final class StoreComponents {

  private static final Logger log = LoggerFactory.getLogger(StoreLog.NAME);

  final Engine engine;

  /** For a backup, whose one long scan would distort the page latencies. */
  final Engine unmeasured;

  final StoreOptions options;
  final Image image;
  final Visible visible = new Visible();
  final StoreGateway gateway;
  final Housekeeper housekeeper;
  final DestinationCatalog destinations;
  final DamagedMessages damaged;
  final MessageReader messages;
  final BodyReader bodies;
  final Delays delays;
  final DelayedJobs delayedJobs;
  final ProducerReader producers;
  final ContentBatches contentBatches;
  final ExpiryChore expiry;
  final CompactChore compactions;
  final DeadLetters deadLetters;
  final Subscriptions subscriptions;
  final DtxStore dtx;
  final Monitor monitor;
  final Collections collections;
  final StoredTopics topics;
  final WorkQueues workQueues;
  final OnlineEdits edits;
  final Optional<Archiver> archiver;
  private final Committer committer;
  private final boolean readOnly;
  private final long commitNumberAtOpening;

  StoreComponents(Engine unmeasured, StoreOptions options, Image image, boolean readOnly) {
    this.unmeasured = unmeasured;
    this.options = options;
    this.image = image;
    this.readOnly = readOnly;
    commitNumberAtOpening = image.head().commitNumber();
    edits = new OnlineEdits(unmeasured, readOnly, this::lastCommitOnceArchived);
    visible.open(image.everything());
    Measures measures = new Measures(unmeasured, options.clock(), System::nanoTime);
    engine = measures.engine();
    DeadSpace deadSpace = new DeadSpace();
    ExpiryWatermark watermark = new ExpiryWatermark();
    archiver =
        options
            .archive()
            .filter(archive -> !readOnly)
            .map(archive ->
                new Archiver(archive, unmeasured, image.head().commitNumber(), options.clock()));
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
            archiver.map(Archiver::stamps).orElseGet(this::toolStamps),
            readOnly);
    gateway = new StoreGateway(committer);
    destinations = new DestinationCatalog(gateway, engine, visible);
    producers = new ProducerReader(gateway, engine);
    damaged = new DamagedMessages(options.skipDamagedMessages(), engine, visible.collections());
    messages = new MessageReader(engine, visible, options.inlineBytes(), damaged, image.outlines());
    bodies = new BodyReader(engine, messages);
    delays = new DelayReader(gateway, engine, visible, messages);
    delayedJobs = new DelayedJobs(gateway, visible, delays, options.clock(), image::takeContentId);
    contentBatches = new ContentBatches(gateway, image::takeContentId, options.chunkBytes());
    expiry = new ExpiryChore(gateway, engine, visible, watermark, options.clock());
    deadLetters = new DeadLetterReader(gateway, engine, visible, messages);
    subscriptions = new SubscriptionReader(gateway, visible, messages);
    dtx = new Branches(gateway, engine, visible);
    compactions =
        new CompactChore(
            engine,
            new LiveData(engine, visible, image.unfinished()),
            deadSpace,
            committer::commitNumber,
            options.diskReserveBytes());
    monitor =
        new Monitor(
            measures,
            gateway,
            committer,
            visible,
            new DiskUseReader(engine, visible, image.unfinished(), compactions),
            options.diskReserveBytes());
    collections = new CollectionReader(gateway, engine, visible.collections(), damaged);
    TopicPages pages = new TopicPages(engine, visible.topics(), options.clock(), damaged);
    LeaseTiming timing = LeaseTiming.of(options.clock());
    CrashIsolation isolation = new CrashIsolation(MonotonicClock.replacingSystem(options.clock()));
    topics =
        new StoredTopics(gateway, visible.topics(), pages, image::takeContentId, timing, isolation);
    workQueues =
        new WorkQueues(gateway, visible, messages, options.clock(), timing, isolation, readOnly);
    housekeeper =
        new Housekeeper(
            options.housekeepingIntervalMillis(),
            () -> committer.failure().isPresent(),
            new LeftOverContentChore(gateway, engine, image.unfinishedContents()),
            new DueJobsChore(gateway, visible, options.clock()),
            expiry,
            new WatermarkChore(gateway, engine, visible),
            new SweepChore(gateway, engine, visible),
            new EraseChore(gateway, engine, visible),
            new EraseItemsChore(gateway, engine, visible.collections()),
            new TopicChore(gateway, engine, topics),
            new TopicCompactionChore(gateway, engine, visible.topics(), options.clock()),
            compactions);
  }

  /** Not by this opening's clock, which an import sets to the time of each message. */
  private BatchStamps toolStamps() {
    return readOnly
        ? BatchStamps.NONE
        : ToolStamps.of(unmeasured, commitNumberAtOpening, StoreOptions.DEFAULT.clock());
  }

  /** Waits briefly, so that a healthy archive can undo an edit as soon as its command has ended. */
  private long lastCommitOnceArchived() {
    long commit = committer.commitNumber();
    try {
      if (archiver.isPresent() && !archiver.get().await(Duration.ofSeconds(5))) {
        log.warn("An operator's edit cannot be undone until the archive has commit {}.", commit);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return commit;
  }

  boolean lacksCommitsOf(StoreComponents earlier) {
    return commitNumberAtOpening < earlier.committer.commitNumber();
  }

  Optional<ArchiveStatus> archiveStatus() {
    return readOnly
        ? gateway.reading(() ->
            TimelineKey.storedStatus(engine, committer.commitNumber(), options.clock().millis()))
        : archiver.map(Archiver::status);
  }

  /** {@code home} is the directory as the caller named it, if it did. */
  void start(Optional<Path> home) {
    committer.start();
    options.archive().ifPresent(archive -> edits.noteArchive(archive.directory()));
    archiver.ifPresent(archive -> archive.start(committer, options.diskReserveBytes(), home));
    housekeeper.start();
  }

  void close() {
    gateway.requireMayWait();
    if (gateway.close()) {
      edits.close();
      visible.topics().wake();
      boolean failedBefore = committer.failure().isPresent();
      housekeeper.stop();
      archiver.ifPresent(Archiver::stop);
      committer.stop();
      try {
        turnLogIntoTable();
      } finally {
        closeEngine();
      }
      // No later call could report it, and buffered commits may not be on disk. A takeover is no
      // failure here: the store is the next owner's, and a leader closes it for that very reason.
      StoreException failure = committer.failure().orElse(null);
      if (!failedBefore && failure != null && failure.code() != StoreException.Code.TAKEN_OVER) {
        throw new StoreException(
            failure.code(),
            "The store failed while it was closing: " + failure.getMessage(),
            failure);
      }
    }
  }

  private void closeEngine() {
    try {
      engine.close();
    } catch (EngineException e) {
      throw EngineErrors.of(e);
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
