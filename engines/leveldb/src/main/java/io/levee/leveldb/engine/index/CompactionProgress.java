package io.levee.leveldb.engine.index;

import io.levee.leveldb.engine.directory.NumberedFiles;
import io.levee.leveldb.engine.index.format.TableFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.SortedMap;

/**
 * Tells background work that advances from work that only retries. The levels change when a flush
 * or compaction ends; until then, each new output table counts as progress.
 *
 * <p>Tables are counted by content. A flush that cannot update the manifest leaves another copy of
 * the same table behind at every retry.
 */
final class CompactionProgress {

  private final Path directory;
  private final Set<Long> fingerprints = new HashSet<>();
  private String levels = "";
  private long firstTable;
  private long steps;

  CompactionProgress(Path directory) {
    this.directory = directory;
  }

  /** The number of steps seen so far, given a description of the current levels. */
  synchronized long poll(String currentLevels) {
    try {
      SortedMap<Long, Path> tables = NumberedFiles.in(directory, NumberedFiles.TABLE);
      if (!currentLevels.equals(levels)) {
        levels = currentLevels;
        firstTable = tables.isEmpty() ? 0 : tables.lastKey();
        fingerprints.clear();
        steps++;
      }
      for (Path table : tables.tailMap(firstTable).values()) {
        long fingerprint = TableFile.fingerprint(table);
        if (fingerprint >= 0 && fingerprints.add(fingerprint)) {
          steps++;
        }
      }
      return steps;
    } catch (IOException | UncheckedIOException e) {
      return steps; // a table was just deleted, or the disk is failing
    }
  }
}
