package io.levee.leveldb.engine.salvage;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.engine.KeyRange;
import io.levee.engine.RawEngine;
import io.levee.engine.ScanVisitor;
import io.levee.leveldb.engine.StoredValues;
import io.levee.leveldb.engine.log.CommitLogSalvage;
import io.levee.leveldb.engine.log.DamagedSegmentException;
import io.levee.leveldb.engine.log.SegmentFiles;
import io.levee.leveldb.engine.log.ValuePointer;
import io.levee.leveldb.engine.log.ValueReader;
import io.levee.leveldb.engine.migration.Format1Values;
import io.levee.leveldb.engine.migration.ValueSalvage;
import io.levee.leveldb.engine.resync.DamageNotes;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Serves the salvaged keys from a scratch table, and logged values from the damaged store. */
final class SalvagedEngine implements RawEngine {

  private final Path directory;
  private final ScratchTable table;
  private final CommitLogSalvage log;
  private final DamageNotes notes;
  private final Closeable lock;
  private final SegmentFiles segments;
  private final Map<Long, Long> segmentSizes = new HashMap<>();

  /** Its close also closes {@code table} and {@code lock}. */
  SalvagedEngine(
      Path directory, ScratchTable table, CommitLogSalvage log, DamageNotes notes, Closeable lock)
      throws IOException {
    this.directory = directory;
    this.table = table;
    this.log = log;
    this.notes = notes;
    this.lock = lock;
    this.segments = new SegmentFiles(directory, log.storeId());
    for (Map.Entry<Long, Path> segment : log.segments().entrySet()) {
      segmentSizes.put(segment.getKey(), Files.size(segment.getValue()));
    }
  }

  @Override
  public Optional<byte[]> get(byte[] key) {
    byte[][] found = {null};
    scan(
        key,
        Arrays.copyOf(key, key.length + 1),
        (_, value) -> {
          found[0] = value;
          return false;
        });
    return Optional.ofNullable(found[0]);
  }

  @Override
  public boolean scan(KeyRange range, ScanVisitor visitor) {
    return scan(range.first(), range.end(), visitor);
  }

  private boolean scan(byte[] first, byte[] end, ScanVisitor visitor) {
    ValueReader values = segments.newReader();
    try {
      return table.scan(
          first, end, (key, stored) -> visitor.visit(key, value(key, stored, values)));
    } catch (IOException e) {
      throw unreadable(e);
    }
  }

  private byte[] value(byte[] key, byte[] stored, ValueReader values) {
    try {
      if (StoredValues.isPointer(stored)) {
        return logged(key, StoredValues.pointer(stored), values).orElseGet(() -> new byte[0]);
      }
      return Format1Values.isPlace(stored)
          ? Format1Values.read(directory, stored)
          : StoredValues.value(stored);
    } catch (Format1Values.Damaged e) {
      Path file = ValueSalvage.file(directory, stored);
      notes.add(file, Files.exists(file) ? "has damaged values" : "is missing");
      return new byte[0];
    } catch (IOException e) {
      throw unreadable(e);
    }
  }

  private Optional<byte[]> logged(byte[] key, ValuePointer pointer, ValueReader values)
      throws IOException {
    Long size = segmentSizes.get(pointer.segment());
    if (size == null || pointer.length() < 0 || pointer.offset() + pointer.length() > size) {
      return log.readDamaged(key, pointer);
    }
    try {
      return Optional.of(values.read(key, pointer));
    } catch (DamagedSegmentException e) {
      return log.readDamaged(key, pointer);
    }
  }

  /** See {@link Salvage#unverifiedValue}. */
  Optional<byte[]> unverifiedValue(byte[] key) {
    byte[][] found = {null};
    try {
      table.scan(
          key,
          Arrays.copyOf(key, key.length + 1),
          (_, stored) -> {
            found[0] = stored;
            return false;
          });
      return StoredValues.isPointer(found[0])
          ? log.readUnverified(StoredValues.pointer(found[0]))
          : Optional.empty();
    } catch (IOException e) {
      throw unreadable(e);
    }
  }

  private EngineException unreadable(IOException e) {
    return new EngineException(Code.DIRECTORY, "Cannot salvage " + directory + ": " + e, e);
  }

  @Override
  public void write(Batch batch, Durability durability) {
    throw readOnly();
  }

  @Override
  public void compact(KeyRange range) {
    throw readOnly();
  }

  private EngineException readOnly() {
    return new EngineException(Code.READ_ONLY, "A repair does not change " + directory);
  }

  /** Counts keys and small values, but not the values in the commit log. */
  @Override
  public long approximateSizeBytes(KeyRange range) {
    return table.offsetOf(range.end()) - table.offsetOf(range.first());
  }

  @Override
  public long diskBytes() {
    return segmentSizes.values().stream().mapToLong(Long::longValue).sum()
        + approximateSizeBytes(KeyRanges.ALL);
  }

  @Override
  public long usableDiskBytes() {
    return 0;
  }

  @Override
  public void close() {
    try (lock;
        table) {
      segments.close();
    } catch (IOException e) {
      throw unreadable(e);
    }
  }
}
