package io.levee.leveldb.engine.index;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Edits that are in a manifest though LevelDB took them for unwritten.
 *
 * <p>When it cannot force its manifest, as for want of a file descriptor, it goes on without the
 * edit, does the work once more under other numbers, and deletes the tables that the edit names. So
 * the next open would miss them. They hold nothing that is not in others: what was merged into them
 * is still there, or was merged again; and what came from memory is in another table, byte by byte.
 */
final class AbandonedEdits {

  /** Where a table belongs to the database: one may move from level to level. */
  private record TableAtLevel(long level, long table) {}

  /** An edit, the tables that it adds with what they hold, and those that it removes. */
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
   * Returns {@code edits} without the unwritten ones, or all of them if a table is missing for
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

  /** An edit that has added a table which belongs to the database and is not there. */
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
        .allMatch(
            place ->
                tables.contains(place.table())
                    || later.stream().anyMatch(each -> each.removed.contains(place)));
  }
}
