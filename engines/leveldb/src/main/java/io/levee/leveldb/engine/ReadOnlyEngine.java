package io.levee.leveldb.engine;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.engine.GuardedEngine;
import io.levee.engine.KeyRange;
import io.levee.engine.RawEngine;
import io.levee.engine.ScanVisitor;
import io.levee.leveldb.engine.directory.DiskSpace;
import io.levee.leveldb.engine.index.IndexReader;
import io.levee.leveldb.engine.log.SegmentFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** An engine over a recovered state that writes no file and needs no native library. */
final class ReadOnlyEngine implements RawEngine {

  private final StoreLocation location;
  private final IndexReader index;
  private final Checkpoint checkpoint;
  private final SegmentFiles segments;
  private final MergedReads reads;
  private final DiskSpace space;
  private final DiskUsage usage;
  private final Closeable resources;

  private ReadOnlyEngine(
      Path directory,
      IndexReader index,
      RecoveredState state,
      DiskSpace space,
      Closeable resources) {
    this.location = new StoreLocation(directory, Optional.empty());
    this.index = index;
    this.checkpoint = state.checkpoint();
    this.segments = new SegmentFiles(directory, checkpoint.storeId());
    this.reads = new MergedReads(location, new ReadViews(state.overlay()), index, segments);
    this.space = space;
    this.usage = new DiskUsage(directory, () -> 0, () -> 0, System::nanoTime);
    this.resources = resources;
  }

  /** The engine; its close also closes {@code resources}. */
  static Engine over(
      Path directory,
      IndexReader index,
      RecoveredState state,
      DiskSpace space,
      Closeable resources) {
    return new GuardedEngine(new ReadOnlyEngine(directory, index, state, space, resources));
  }

  @Override
  public Optional<byte[]> get(byte[] key) {
    return reads.get(key);
  }

  @Override
  public boolean scan(KeyRange range, ScanVisitor visitor) {
    return reads.scan(range, visitor);
  }

  @Override
  public void write(Batch batch, Durability durability) {
    if (!batch.isEmpty()) {
      throw refusal("write to it");
    }
  }

  @Override
  public void compact(KeyRange range) {
    throw refusal("compact it");
  }

  @Override
  public void checkpointTo(Path directory) {
    throw refusal("take a checkpoint, or copy its directory");
  }

  private EngineException refusal(String purpose) {
    return new EngineException(
        Code.READ_ONLY,
        "the store in %s is open read-only; open it for writing to %s"
            .formatted(location.directory(), purpose));
  }

  @Override
  public long approximateSizeBytes(KeyRange range) {
    return RangeSizes.approximate(range, index, checkpoint);
  }

  @Override
  public long diskBytes() {
    return usage.bytes();
  }

  @Override
  public long usableDiskBytes() {
    return space.usableBytes();
  }

  @Override
  public void close() {
    try (resources) {
      segments.close();
    } catch (IOException e) {
      throw location.failure(Code.DIRECTORY, "the store's files cannot be closed: ", e);
    }
  }
}
