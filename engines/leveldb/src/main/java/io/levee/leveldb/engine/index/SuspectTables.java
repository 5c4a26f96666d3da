package io.levee.leveldb.engine.index;

import io.levee.engine.EngineException;
import io.levee.leveldb.engine.directory.NumberedFiles;
import io.levee.leveldb.engine.index.format.Manifest;
import io.levee.leveldb.engine.index.format.TableFile;
import io.levee.leveldb.engine.index.format.TableSpan;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The tables that may have caused an error. LevelDB's corruption messages name no file.
 *
 * @param paths the tables, oldest first; none when the manifest does not tell
 */
record SuspectTables(List<Path> paths) {

  /** Bounds how long the search for a damaged table delays a failed write. */
  private static final long MAX_SEARCH_BYTES = 256 << 20;

  /** The tables in {@code directory} that may hold keys from {@code from} to {@code through}. */
  static SuspectTables between(Path directory, byte[] from, byte[] through) {
    try {
      SortedMap<Long, Path> files = NumberedFiles.in(directory, NumberedFiles.TABLE);
      SortedMap<Long, TableSpan> spans = Manifest.read(directory).tables();
      files.keySet().retainAll(spans.keySet());
      files.keySet().removeIf(number -> !spans.get(number).mayHold(from, through));
      return new SuspectTables(List.copyOf(files.values()));
    } catch (IOException | UncheckedIOException | EngineException e) {
      return new SuspectTables(List.of()); // the manifest may be in mid-write
    }
  }

  /** Searches for a table with a bad block, newest first, since those are compacted most often. */
  static SuspectTables damaged(Path directory) {
    try {
      SortedMap<Long, Path> files = NumberedFiles.in(directory, NumberedFiles.TABLE);
      TreeMap<Long, TableSpan> spans = new TreeMap<>(Manifest.read(directory).tables());
      long searched = 0;
      for (Map.Entry<Long, TableSpan> span : spans.descendingMap().entrySet()) {
        Path table = files.get(span.getKey());
        if (table != null && searched < MAX_SEARCH_BYTES) {
          if (isDamaged(table, span.getValue().bytes())) {
            return new SuspectTables(List.of(table));
          }
          searched += span.getValue().bytes();
        }
      }
      return new SuspectTables(List.of());
    } catch (IOException | UncheckedIOException | EngineException e) {
      return new SuspectTables(List.of());
    }
  }

  private static boolean isDamaged(Path table, long bytes) throws IOException {
    try {
      TableFile.verifyData(table, bytes);
      return false;
    } catch (EngineException e) {
      return Files.exists(table); // a compaction may have just deleted it
    }
  }

  /** The tables as the subject of a message, or {@code otherwise} if there are none. */
  String orElse(Path otherwise) {
    if (paths.isEmpty()) {
      return otherwise.toString();
    }
    String names = paths.stream().map(Path::toString).collect(Collectors.joining(", "));
    return paths.size() == 1 ? names : "one of " + names;
  }
}
