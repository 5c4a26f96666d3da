package io.levee.leveldb.engine;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.engine.ForwardingEngine;
import io.levee.engine.KeyRange;
import io.levee.engine.ScanVisitor;
import io.levee.leveldb.engine.directory.BrokerLayout;
import io.levee.leveldb.engine.directory.FileDamage;
import io.levee.leveldb.engine.directory.NumberedFiles;
import io.levee.leveldb.engine.index.IndexReader;
import io.levee.leveldb.engine.index.IndexVerifier;
import io.levee.leveldb.engine.index.IndexVerifier.Table;
import io.levee.leveldb.engine.log.DamagedSegmentException;
import io.levee.leveldb.engine.log.LogPosition;
import io.levee.leveldb.engine.log.SegmentFiles;
import io.levee.leveldb.engine.log.SegmentVerifier;
import io.levee.leveldb.engine.log.ValuePointer;
import io.levee.store.ScrubFinding;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.regex.Matcher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies the files of a running engine, and decides what a failure means. Used by one thread.
 *
 * <p>It holds no reference on a file, so files are freed and reused under it. A file leaves the
 * segment table or the manifest before that happens, and its name is never used again. So a failure
 * is damage only if the file is still listed afterwards.
 */
final class ScrubbedFiles {

  /** The parts of the engine that are read. {@code engine} is never written or closed. */
  record Sources(
      StoreLocation location,
      Checkpoint checkpoint,
      Engine engine,
      IndexReader index,
      LogAppender appender,
      Checkpointer checkpointer) {
    long storeId() {
      return checkpoint.storeId();
    }
  }

  private static final Logger log = LoggerFactory.getLogger(LevelDbEngine.class);

  private static final int LISTED_VALUES = 10;
  private static final int MAX_DESCRIPTION_CHARS = 1_000;
  private static final int PAGE_ENTRIES = 1_000;

  /** Ten seconds. Checkpoints are two seconds apart, unless the disk is full. */
  private static final int CHECKPOINT_POLLS = 100;

  private static final String DEAD_ADVICE =
      "No stored data is affected, and the file is freed in due course. Check the disk.";
  private static final String SEGMENT_ADVICE =
      "Check the disk, then stop the store and run 'levee repair'.";
  private static final String TABLE_ADVICE =
      "Reads of this table can fail, and commits stop when a compaction meets it. Check the disk,"
          + " then stop the store and run 'levee repair'.";
  private static final String METADATA_ADVICE =
      "The running store does not read this file, but its next start may be refused. Check the disk"
          + " and run 'levee backup' before you stop the store. If the start is refused, run"
          + " 'levee repair'.";
  private static final String REPLICA_ADVICE =
      "Check the disk. The node replaces its store with a copy from a healthy node by itself;"
          + " 'levee cluster status' shows the progress.";

  private final Sources sources;
  private final StoreLocation location;
  private final ScrubOptions options;
  private final ScrubThrottle throttle;
  private final IndexVerifier indexFiles;
  private NavigableMap<Long, Table> tables = new TreeMap<>();
  private NavigableMap<Long, Long> segments = new TreeMap<>();
  private LogPosition checkpointed = LogPosition.START;

  ScrubbedFiles(Sources sources, ScrubOptions options, ScrubThrottle throttle) {
    this.sources = sources;
    this.location = sources.location();
    this.options = options;
    this.throttle = throttle;
    this.indexFiles =
        new IndexVerifier(
            location.fencedPath(),
            new IndexVerifier.Waits() {
              @Override
              public void throttle(long bytes) {
                throttle.read(bytes);
              }

              @Override
              public void sleep(long millis) {
                throttle.sleep(millis);
              }

              @Override
              public void awaitIndexWrite() {
                betweenIndexWrites(() -> {});
              }
            });
  }

  private void betweenIndexWrites(Runnable read) {
    CompletableFuture<Void> start = new CompletableFuture<>();
    // An error under the lock stops the store, and thenRun lets one escape if the heap is full.
    CompletableFuture<Throwable> done = start.handle((started, never) -> failureOf(read));
    try {
      sources.checkpointer().exclusively(() -> start.complete(null));
    } catch (EngineException e) {
      requireWorking();
      start.complete(null); // an index that damage has stopped is not written any more
    }
    Throwable failure = done.join();
    if (failure != null) {
      throw new CompletionException(failure);
    }
  }

  private static Throwable failureOf(Runnable read) {
    try {
      read.run();
      return null;
    } catch (RuntimeException | Error e) {
      return e;
    }
  }

  /** The files of a store that has failed or was taken over may be in any state. */
  void requireWorking() {
    location.requireOwned();
    Checkpointer checkpointer = sources.checkpointer();
    if (sources.appender().hasFailed()
        || (checkpointer.hasFailed() && !checkpointer.isStoppedByDamage())) {
      throw new EngineException(Code.FAILED, "the store has failed; open it again");
    }
  }

  /** The tables by number, as last listed. */
  NavigableMap<Long, Table> tables() {
    return tables;
  }

  /** The length of each segment's records, as last listed. */
  NavigableMap<Long, Long> segments() {
    return segments;
  }

  long newestSegment() {
    return sources.appender().position().segment();
  }

  void listTables() throws IOException {
    tables = indexFiles.tables();
  }

  /** Lists the segments of the checkpoint, and those that were written since. */
  void listSegments() {
    LogPosition end = sources.appender().position();
    NavigableMap<Long, Long> lengths = new TreeMap<>();
    betweenIndexWrites(() -> {
      Checkpoint checkpoint = sources.checkpoint();
      checkpoint.segments().forEach((segment, usage) -> lengths.put(segment, usage.length()));
      checkpointed = checkpoint.position();
    });
    for (long segment = checkpointed.segment(); segment <= end.segment(); segment++) {
      long length = segment == end.segment() ? end.offset() : verifier(segment + 1).previousEnd();
      lengths.merge(segment, length, Math::max);
    }
    segments = lengths;
  }

  /** Whether the file of a finding has left the store. */
  boolean isGone(String name) throws IOException {
    if (!Files.notExists(location.fencedPath().resolve(name))) {
      return false;
    }
    location.requireOwned();
    Matcher segment = NumberedFiles.SEGMENT.matcher(name);
    if (!segment.matches()) {
      return !indexFiles.needs(name);
    }
    listSegments();
    return !segments.containsKey(Long.valueOf(segment.group(1)));
  }

  /** Whether {@link #verifyMetadata} covers the file of this name. */
  static boolean isMetadata(String name) {
    return !NumberedFiles.SEGMENT.matcher(name).matches()
        && !NumberedFiles.TABLE.matcher(name).matches();
  }

  List<ScrubFinding> verifyMetadata() throws IOException {
    return indexFiles.verifyMetadata().stream()
        .map(damage -> finding(damage, true, new UnreadableValues(), METADATA_ADVICE))
        .toList();
  }

  Optional<ScrubFinding> verifyTable(long number) throws IOException {
    Table table = tables.get(number);
    Optional<FileDamage> first = table.verify(throttle::read);
    if (first.isEmpty()) {
      return Optional.empty();
    }
    Optional<FileDamage> again = table.verify(throttle::read);
    listTables();
    if (!table.equals(tables.get(number))) {
      return Optional.empty();
    }
    if (again.isEmpty()) {
      warnOfTransient(first.get());
    }
    return again.map(damage -> finding(damage, true, new UnreadableValues(), TABLE_ADVICE));
  }

  Optional<ScrubFinding> verifySegment(long segment) throws IOException {
    long length = segments.get(segment);
    Optional<FileDamage> first = verifier(segment).verify(length);
    if (first.isEmpty() || !isStillListed(segment)) {
      return Optional.empty();
    }
    // Until a checkpoint, recovery needs every record, and the index lacks their pointers.
    for (int poll = 0;
        poll < CHECKPOINT_POLLS
            && !isCheckpointed(segment, length)
            && !sources.checkpointer().hasFailed();
        poll++) {
      throttle.sleep(100);
      listSegments();
    }
    Optional<FileDamage> again = verifier(segment).verify(length);
    if (again.isEmpty()) {
      warnOfTransient(first.get());
      return Optional.empty();
    }
    FileDamage damage = again.get();
    UnreadableValues values = new UnreadableValues();
    boolean complete = values.search(segment);
    if (!isStillListed(segment)) {
      return Optional.empty();
    }
    boolean live =
        values.count > 0 || !complete || damage.incomplete() || !isCheckpointed(segment, length);
    return Optional.of(finding(damage, live, values, live ? SEGMENT_ADVICE : DEAD_ADVICE));
  }

  private void warnOfTransient(FileDamage damage) {
    log.warn(
        "{} failed verification at byte {}, but passed a second one: {}. Check the disk.",
        location.files().resolve(damage.name()),
        damage.offset(),
        damage.problem());
  }

  private boolean isStillListed(long segment) {
    listSegments();
    return segments.containsKey(segment);
  }

  private boolean isCheckpointed(long segment, long length) {
    return !sources.checkpointer().hasFailed()
        && (segment < checkpointed.segment()
            || (segment == checkpointed.segment() && length <= checkpointed.offset()));
  }

  private SegmentVerifier verifier(long segment) {
    return new SegmentVerifier(location.fencedPath(), sources.storeId(), segment, throttle::read);
  }

  private ScrubFinding finding(
      FileDamage damage, boolean live, UnreadableValues values, String advice) {
    requireWorking();
    return new ScrubFinding(
        location.files().resolve(damage.name()),
        damage.offset(),
        damage.problem(),
        live,
        values.count,
        values.listed,
        live && isReplica() ? REPLICA_ADVICE : advice,
        Instant.ofEpochMilli(options.clock().millis()));
  }

  private boolean isReplica() {
    try {
      return throttle.guarded(() -> sources.engine().get(ReplicaKey.bytes())).isPresent();
    } catch (EngineException e) { // the index is too damaged to ask
      return Files.exists(location.directory().resolveSibling(BrokerLayout.NODE_FILE));
    }
  }

  /** Keeps the search for a description from delaying the close. */
  private final class CancellableEngine extends ForwardingEngine {
    CancellableEngine() {
      super(sources.engine());
    }

    @Override
    public boolean scan(KeyRange range, ScanVisitor visitor) {
      return super.scan(
          range,
          (key, value) -> {
            throttle.requireRunning();
            return visitor.visit(key, value);
          });
    }
  }

  /**
   * The live values of a damaged segment that fail their own checksums. They are found through the
   * index, because the keys in a damaged record cannot be trusted.
   */
  private final class UnreadableValues {
    private final List<String> listed = new ArrayList<>();
    private final List<byte[]> keys = new ArrayList<>();
    private final List<ValuePointer> pointers = new ArrayList<>();
    private long count;
    private long pageBytes;
    private Function<byte[], String> describer;

    /** Returns false if damage in the index ended the search. */
    boolean search(long segment) throws IOException {
      for (byte[] next = new byte[0]; next != null; ) {
        byte[] from = next;
        try {
          next = throttle.guarded(() -> readPage(from, segment));
        } catch (EngineException e) {
          if (e.code() != Code.CORRUPT) {
            throw e;
          }
          return false;
        }
        throttle.read(pageBytes);
        for (int i = 0; i < keys.size(); i++) {
          check(keys.get(i), pointers.get(i));
        }
      }
      return true;
    }

    /** Collects the pointers into {@code segment}. Returns the next key, or null at the end. */
    private byte[] readPage(byte[] from, long segment) {
      keys.clear();
      pointers.clear();
      pageBytes = 0;
      KeyRange range = KeyRange.closedOpen(from, EngineOptions.ALL_KEYS.end());
      try (IndexReader.Cursor cursor = sources.index().cursor(range)) {
        cursor.seek(from);
        for (int i = 0; i < PAGE_ENTRIES && pageBytes < 1 << 20 && cursor.key() != null; i++) {
          byte[] key = cursor.key();
          byte[] stored = cursor.value();
          pageBytes += key.length + stored.length;
          if (StoredValues.isPointer(stored) && StoredValues.pointer(stored).segment() == segment) {
            keys.add(key.clone());
            pointers.add(StoredValues.pointer(stored));
          }
          cursor.next();
        }
        return cursor.key() == null ? null : cursor.key().clone();
      }
    }

    private void check(byte[] key, ValuePointer pointer) throws IOException {
      throttle.read(pointer.length());
      if (isReadable(key, pointer) || !throttle.guarded(() -> isLive(key, pointer))) {
        return;
      }
      if (count++ < LISTED_VALUES) {
        String text = throttle.guarded(() -> describe(key));
        listed.add(text.substring(0, Math.min(text.length(), MAX_DESCRIPTION_CHARS)));
      }
    }

    private String describe(byte[] key) {
      try {
        if (describer == null) {
          describer = options.keyDescriber().apply(new CancellableEngine());
        }
        return describer.apply(key);
      } catch (CancellationException e) {
        throw e;
      } catch (RuntimeException e) {
        log.warn("Cannot describe the key of a damaged value.", e);
        return ScrubOptions.DEFAULT.keyDescriber().apply(sources.engine()).apply(key);
      }
    }

    /** Opens the file again, because the engine's handle would still read a deleted one. */
    private boolean isReadable(byte[] key, ValuePointer pointer) throws IOException {
      try (SegmentFiles files = new SegmentFiles(location.fencedPath(), sources.storeId())) {
        files.newReader().read(key, pointer);
        return true;
      } catch (DamagedSegmentException e) {
        return false;
      } catch (IOException e) {
        FileDamage.requireCausedByFile(
            SegmentFiles.path(location.fencedPath(), pointer.segment()), e);
        return false;
      }
    }

    /** The value may have been moved or deleted since its page was read. */
    private boolean isLive(byte[] key, ValuePointer pointer) {
      try {
        return Arrays.equals(sources.index().get(key), StoredValues.of(pointer))
            && sources.engine().get(key).isPresent();
      } catch (EngineException e) {
        return true; // what a consumer would get
      }
    }
  }
}
