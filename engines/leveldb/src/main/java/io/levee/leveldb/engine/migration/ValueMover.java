package io.levee.leveldb.engine.migration;

import io.levee.engine.Batch;
import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.engine.KeyRange;
import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.leveldb.engine.directory.NumberedFiles;
import io.levee.leveldb.engine.index.IndexReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** One run of {@link Format1Values#moveAll}. */
final class ValueMover {

  private static final int BATCH_BYTES = 2 << 20;

  /** Bounds the disk space that the move needs beyond the store's own. */
  private static final long CHECKPOINT_BYTES = 32 << 20;

  private static final class LiveValue {
    private final byte[] key;
    private final ValuePlace place;

    LiveValue(byte[] key, ValuePlace place) {
      this.key = key;
      this.place = place;
    }
  }

  private final Path fencedPath;
  private final IndexReader index;
  private final Format1Values.Target target;
  private final SortedMap<Long, Path> files;

  /** Files with bytes that are no record. Only the index knows whether those are needed. */
  private final Set<Long> unparsed = new HashSet<>();

  /** Why a file is kept, by file number. */
  private final SortedMap<Long, String> kept = new TreeMap<>();

  private final List<Path> emptied = new ArrayList<>();
  private Batch batch = new Batch();
  private long movedBytes; // since the last checkpoint

  ValueMover(Path fencedPath, IndexReader index, Format1Values.Target target) throws IOException {
    this.fencedPath = fencedPath;
    this.index = index;
    this.target = target;
    this.files = NumberedFiles.in(fencedPath, NumberedFiles.VALUES);
  }

  List<String> moveAll() throws IOException {
    for (Map.Entry<Long, Path> file : files.entrySet()) {
      if (movedBytes + Files.size(file.getValue()) > CHECKPOINT_BYTES) {
        checkpoint();
      }
      move(findByRecords(file.getKey()));
      if (!unparsed.contains(file.getKey())) {
        release(file.getKey());
      }
    }
    checkpoint();
    if (!unparsed.isEmpty()) {
      move(findByIndexScan());
      unparsed.forEach(this::release);
      checkpoint();
    }
    return kept.entrySet().stream().map(file -> warning(file.getKey(), file.getValue())).toList();
  }

  private List<LiveValue> findByRecords(long file) throws IOException {
    ValueRecords records = ValueRecords.read(files.get(file));
    if (records.hasDamage() || records.hasTornTail()) {
      unparsed.add(file);
    }
    List<LiveValue> live = new ArrayList<>();
    for (ValueRecords.Entry entry : records.entries()) {
      try {
        Optional.ofNullable(index.get(entry.key()))
            .flatMap(ValuePlace::of)
            .filter(place -> place.file() == file && place.offset() == entry.offset())
            .ifPresent(place -> live.add(new LiveValue(entry.key(), place)));
      } catch (EngineException e) {
        keepIfCorrupt(Set.of(file), e);
      }
    }
    return live;
  }

  private List<LiveValue> findByIndexScan() {
    byte[] lastKey = new byte[ValueRecords.MAX_KEY_BYTES];
    Arrays.fill(lastKey, (byte) 0xFF);
    KeyRange all = KeyRange.closed(new byte[0], lastKey);
    List<LiveValue> live = new ArrayList<>();
    try (IndexReader.Cursor cursor = index.cursor(all)) {
      for (cursor.seek(all.first()); cursor.key() != null; cursor.next()) {
        ValuePlace.of(cursor.value())
            .filter(place -> unparsed.contains(place.file()))
            .ifPresent(place -> live.add(new LiveValue(cursor.key(), place)));
      }
    } catch (EngineException e) {
      keepIfCorrupt(unparsed, e);
    }
    return live;
  }

  /** A damaged index block must not make the rest of the store inaccessible. */
  private void keepIfCorrupt(Set<Long> numbers, EngineException failure) {
    if (failure.code() != Code.CORRUPT) {
      throw failure;
    }
    numbers.forEach(number -> kept.put(number, failure.getMessage()));
  }

  private void move(List<LiveValue> values) throws IOException {
    for (LiveValue value : values) {
      try {
        batch.put(value.key, ValueFile.read(fencedPath, value.place));
        movedBytes += Batch.putBytes(value.key.length, value.place.length());
      } catch (Format1Values.Damaged e) {
        kept.put(value.place.file(), "the value at byte " + value.place.offset() + " is damaged");
      }
      if (batch.sizeBytes() >= BATCH_BYTES) {
        flush();
      }
    }
  }

  private void release(long file) {
    if (!kept.containsKey(file)) {
      emptied.add(files.get(file));
    }
  }

  private void flush() {
    if (!batch.isEmpty()) {
      target.write(batch);
      batch = new Batch();
    }
  }

  private void checkpoint() throws IOException {
    if (movedBytes == 0 && emptied.isEmpty()) {
      return;
    }
    flush();
    // Also when nothing moved: the deletions that emptied a file must be durable before it goes.
    target.checkpoint();
    for (Path file : emptied) {
      Files.delete(file);
    }
    DurableFiles.sync(fencedPath);
    emptied.clear();
    movedBytes = 0;
  }

  private String warning(long file, String reason) {
    return String.format(
        "The format 1 value file %s is kept: %s. Its readable values were migrated; run levee"
            + " check to find damaged messages.",
        files.get(file).normalize(), reason);
  }
}
