package io.levee.leveldb.engine;

import io.levee.engine.Batch;
import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.leveldb.engine.Checkpoint.Usage;
import io.levee.leveldb.engine.index.IndexReader;
import io.levee.leveldb.engine.log.OperationVisitor;
import io.levee.leveldb.engine.log.SegmentFiles;
import io.levee.leveldb.engine.log.ValuePointer;
import io.levee.leveldb.engine.log.ValueReader;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Frees mostly dead segments by moving their live values into the index, where they are stored in
 * key order and compressed.
 *
 * <p>It runs on the thread that writes checkpoints, and moves a value only if the index still has
 * that exact pointer. Newer operations on the key are in an overlay and reach the index later, so a
 * move can neither undo a delete nor replace a newer value.
 */
final class SegmentCollector {

  private static final Logger log = LoggerFactory.getLogger(LevelDbEngine.class);

  /** A segment that consumers are still emptying is usually not worth copying. */
  private static final long SETTLE_NANOS = 10_000_000_000L;

  /** With this many segments' worth of garbage, it stops waiting for segments to settle. */
  private static final int URGENT_SEGMENTS = 8;

  private static final int BATCH_BYTES = 2 << 20;

  private final StoreLocation location;
  private final IndexReader index;
  private final IndexWriter writer;
  private final Checkpoint checkpoint;
  private final SegmentFiles segments;
  private final long segmentBytes;

  /** Files of earlier openings are never reused or truncated, so their unused ends are garbage. */
  private final Map<Long, Long> inheritedFileLengths;

  private final Set<Long> unmovable = new HashSet<>();
  private final DrainWatch drain;
  private boolean caughtUp;

  SegmentCollector(
      StoreLocation location,
      IndexReader index,
      IndexWriter writer,
      Checkpoint checkpoint,
      SegmentFiles segments,
      long segmentBytes,
      Map<Long, Long> inheritedFileLengths) {
    this.location = location;
    this.index = index;
    this.writer = writer;
    this.checkpoint = checkpoint;
    this.segments = segments;
    this.segmentBytes = segmentBytes;
    this.inheritedFileLengths = inheritedFileLengths;
    this.drain = new DrainWatch(segmentBytes, SETTLE_NANOS);
  }

  /**
   * Collects one segment if that is worthwhile at {@code nowNanos}, and returns whether it did.
   *
   * @param urgent space is short: it copies more for less, so that draining one of several queues
   *     makes room
   * @param quiet little is being written: it also takes fuller segments, until the log is at most
   *     one third garbage
   */
  boolean collectOne(long nowNanos, boolean urgent, boolean quiet) {
    long liveBytes = checkpoint.segments().values().stream().mapToLong(Usage::liveBytes).sum();
    long first =
        drain.firstToCollect(liveBytes, checkpoint.position().segment(), nowNanos, caughtUp);
    OptionalLong victim = choose(urgent ? 0 : first, nowNanos, urgent, quiet);
    caughtUp = victim.isEmpty() && first == 0;
    victim.ifPresent(this::collect);
    return victim.isPresent();
  }

  private OptionalLong choose(long first, long nowNanos, boolean urgent, boolean quiet) {
    Map<Long, Usage> sealed = checkpoint.segments().subMap(first, checkpoint.position().segment());
    double maxLiveShare = urgent ? 0.75 : quiet && isOneThirdGarbage(sealed) ? 2.0 / 3 : 0.5;
    Candidates settled = new Candidates();
    Candidates sparse = new Candidates();
    for (Map.Entry<Long, Usage> segment : sealed.entrySet()) {
      Usage usage = segment.getValue();
      // Every file counts for something, so the short segments of brief openings go as well.
      long size = fileBytes(segment) + segmentBytes / 64;
      if (usage.liveBytes() >= size * maxLiveShare || unmovable.contains(segment.getKey())) {
        continue;
      }
      if (urgent || nowNanos - usage.changedAtNanos() >= SETTLE_NANOS) {
        settled.add(segment.getKey(), size, usage.liveBytes());
      }
      if (usage.liveBytes() < size / 4) {
        sparse.add(segment.getKey(), size, usage.liveBytes());
      }
    }
    if (sparse.garbageBytes >= URGENT_SEGMENTS * segmentBytes) {
      return sparse.sparsest;
    }
    boolean worthwhile = urgent || settled.garbageBytes >= segmentBytes / 16;
    return worthwhile ? settled.sparsest : OptionalLong.empty();
  }

  /** Half a segment is not counted, because a consumer is usually in the middle of one. */
  private boolean isOneThirdGarbage(Map<Long, Usage> sealed) {
    long fileBytes = 0;
    long liveBytes = 0;
    for (Map.Entry<Long, Usage> segment : sealed.entrySet()) {
      fileBytes += fileBytes(segment);
      liveBytes += segment.getValue().liveBytes();
    }
    return fileBytes - segmentBytes / 2 > liveBytes * 3 / 2;
  }

  private long fileBytes(Map.Entry<Long, Usage> segment) {
    return Math.max(
        segment.getValue().length(), inheritedFileLengths.getOrDefault(segment.getKey(), 0L));
  }

  private static final class Candidates {
    long garbageBytes;
    OptionalLong sparsest = OptionalLong.empty();
    private double lowestShare = 1;

    void add(long segment, long size, long liveBytes) {
      garbageBytes += size - liveBytes;
      if ((double) liveBytes / size < lowestShare) {
        lowestShare = (double) liveBytes / size;
        sparsest = OptionalLong.of(segment);
      }
    }
  }

  private void collect(long segment) {
    Usage usage = checkpoint.segments().get(segment);
    writer.requireRoom(usage.liveBytes());
    Move move = new Move(usage);
    try {
      segments.visitIntactRecords(segment, usage.length(), move);
    } catch (IOException e) {
      move.skip(e);
    }
    move.commit();
    if (usage.liveBytes() > 0) {
      unmovable.add(segment);
      log.warn(
          "Cannot reclaim {}, because {} bytes of its values are unreadable: {}. Run 'levee repair'.",
          SegmentFiles.path(location.files(), segment),
          usage.liveBytes(),
          move.problem);
    }
  }

  /** One pass over a segment. */
  private final class Move implements OperationVisitor {
    private final Usage usage;
    private final ValueReader values = segments.newReader();
    private final Batch batch = new Batch();
    private String problem = "a record is damaged";

    Move(Usage usage) {
      this.usage = usage;
    }

    @Override
    public void put(byte[] key, byte[] value) {}

    @Override
    public void delete(byte[] key) {}

    @Override
    public void putLogged(byte[] key, ValuePointer pointer) {
      if (usage.liveBytes() == 0 || !isLive(key, pointer)) {
        return;
      }
      try {
        batch.put(key, StoredValues.inline(values.read(key, pointer)));
      } catch (IOException e) {
        skip(e);
        return;
      }
      checkpoint.release(key, pointer);
      drain.moved(Checkpoint.entryBytes(key, pointer));
      if (batch.sizeBytes() >= BATCH_BYTES) {
        commit();
      }
    }

    private boolean isLive(byte[] key, ValuePointer pointer) {
      try {
        return Arrays.equals(index.get(key), StoredValues.of(pointer));
      } catch (EngineException e) {
        if (e.code() != Code.CORRUPT) {
          throw e;
        }
        problem = e.detail();
        return false;
      }
    }

    void skip(IOException e) {
      location.requireOwned();
      problem = location.plain(e);
    }

    void commit() {
      if (!batch.isEmpty()) {
        writer.commit(batch);
        batch.clear();
      }
    }
  }
}
