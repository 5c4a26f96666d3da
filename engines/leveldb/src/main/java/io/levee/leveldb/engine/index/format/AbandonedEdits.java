package io.levee.leveldb.engine.index.format;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds edits that reached the manifest although LevelDB treated their write as failed.
 *
 * <p>If LevelDB cannot sync its manifest, for example for lack of a file descriptor, it abandons
 * the edit, deletes the tables that the edit adds, and repeats the work under new file numbers. The
 * next open would report those tables as missing, but no data is lost: a compaction's inputs still
 * exist or were compacted again, and a flush was repeated into an identical table.
 */
final class AbandonedEdits {

  /** Includes the level, because a table can move between levels. */
  private record TableAtLevel(long level, long table) {}

  /** An edit, with the tables that it adds and removes. */
  private static final class Edit implements VersionEdit.Visitor {
    private final byte[] bytes;
    private final Map<TableAtLevel, String> added = new HashMap<>();
    private final Set<TableAtLevel> removed = new HashSet<>();

    Edit(byte[] bytes) {
      this.bytes = bytes;
      VersionEdit.parse(bytes, this);
    }

    @Override
    public void tableRemoved(long level, long table) {
      removed.add(new TableAtLevel(level, table));
    }

    @Override
    public void tableAdded(long level, long table, long size, byte[] firstKey, byte[] lastKey) {
      // The keys include sequence numbers, so they identify the table's contents.
      added.put(
          new TableAtLevel(level, table),
          size + new String(firstKey, ISO_8859_1) + new String(lastKey, ISO_8859_1));
    }
  }

  private final List<Edit> edits = new ArrayList<>();
  private final Set<Long> tables;

  private AbandonedEdits(Set<Long> tables) {
    this.tables = tables;
  }

  /**
   * Returns {@code edits} without the abandoned ones, or all of them if a table is missing for
   * another reason.
   */
  static List<byte[]> leaveOut(List<byte[]> edits, Set<Long> tablesOnDisk) {
    AbandonedEdits found = new AbandonedEdits(tablesOnDisk);
    edits.forEach(edit -> found.edits.add(new Edit(edit)));
    return found.leaveOut() ? found.edits.stream().map(edit -> edit.bytes).toList() : edits;
  }

  private boolean leaveOut() {
    Optional<Edit> missing = ofMissingTable();
    while (missing.isPresent() && isAbandoned(missing.get())) {
      edits.remove(missing.get());
      missing = ofMissingTable();
    }
    return missing.isEmpty();
  }

  /** Returns an edit that added a live table whose file is missing. */
  private Optional<Edit> ofMissingTable() {
    Map<TableAtLevel, Edit> addedBy = new HashMap<>();
    for (Edit edit : edits) {
      edit.removed.forEach(addedBy::remove);
      edit.added.keySet().forEach(table -> addedBy.put(table, edit));
    }
    addedBy.keySet().removeIf(place -> tables.contains(place.table()));
    return addedBy.values().stream().findFirst();
  }

  private boolean isAbandoned(Edit edit) {
    List<Edit> later = edits.subList(edits.indexOf(edit) + 1, edits.size());
    if (edit.removed.isEmpty()) {
      return edit.added.values().stream()
          .allMatch(held -> later.stream().anyMatch(each -> each.added.containsValue(held)));
    }
    return edit.removed.stream()
        .allMatch(place ->
            tables.contains(place.table())
                || later.stream().anyMatch(each -> each.removed.contains(place)));
  }
}
