package io.levee.leveldb.engine;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.leveldb.engine.directory.NumberedFiles;
import io.levee.leveldb.engine.index.IndexFiles;
import io.levee.leveldb.engine.index.IndexReader;
import io.levee.leveldb.engine.log.CommitLogSalvage;
import io.levee.leveldb.engine.log.SegmentFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.stream.LongStream;

/**
 * Distinguishes a lost segment from one that was freed by an index write which is now damaged. In
 * the second case the index's files may hold the only copy of the segment's values, and opening the
 * store would truncate them.
 */
public final class LostIndexWrites {
  private LostIndexWrites() {}

  /** Whether the format 2 store in {@code directory} is refused because its index lost writes. */
  public static boolean existIn(Path directory) throws IOException {
    try {
      IndexFiles files = IndexFiles.validateWithOptionalLog(directory);
      try (IndexReader index = files.openReader()) {
        return find(directory, Checkpoint.read(index, directory)).isPresent();
      }
    } catch (EngineException e) {
      if (e.code() != Code.CORRUPT) {
        throw e;
      }
      return true;
    }
  }

  /** The reason to refuse the store, if {@code checkpoint} needs a segment that seems freed. */
  static Optional<String> find(Path directory, Optional<Checkpoint> checkpoint) throws IOException {
    SortedMap<Long, Path> segments = NumberedFiles.in(directory, NumberedFiles.SEGMENT);
    if (segments.isEmpty()) {
      return Optional.empty();
    }
    NavigableSet<Long> missing = new TreeSet<>();
    // The newest segment is never freed.
    checkpoint.ifPresent(
        found -> missing.addAll(found.segments().headMap(segments.lastKey()).keySet()));
    long first = checkpoint.map(found -> found.position().segment()).orElse(1L);
    LongStream.range(first, segments.lastKey())
        .filter(segment -> !segments.containsKey(segment))
        .findFirst()
        .ifPresent(missing::add);
    missing.removeAll(segments.keySet());
    if (missing.isEmpty()) {
      return Optional.empty();
    }
    IndexFiles files = IndexFiles.validateWithOptionalLog(directory);
    Optional<String> sign = files.signOfLostWrites(directory);
    if (sign.isEmpty()) {
      missing.retainAll(CommitLogSalvage.freedSegments(directory));
      if (missing.isEmpty()) {
        return Optional.empty();
      }
    }
    return Optional.of(
        ("%s, so the index may lack the writes that freed %s. The messages of that segment may still"
                + " be in other files")
            .formatted(
                sign.orElse(files.newestLog() + " has lost its end"),
                SegmentFiles.path(directory, missing.first()).getFileName()));
  }
}
