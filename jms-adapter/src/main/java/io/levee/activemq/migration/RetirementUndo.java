package io.levee.activemq.migration;

import static io.levee.activemq.migration.JournalBlocker.SET_ASIDE;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.levee.leveldb.engine.directory.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Makes a retired KahaDB, mKahaDB or scheduler directory usable again. It renames journals, never
 * onto an existing file, and deletes only the markers of {@link JournalBlocker}.
 *
 * @param renames each retired journal with its new name
 * @param markers in the order of their removal
 */
public record RetirementUndo(Map<Path, Path> renames, List<Path> markers) {

  /**
   * Plans the undo for {@code directory} and the stores in it. Changes nothing.
   *
   * @param keepCurrent whether journals that are not retired replace the retired ones beside them
   * @throws IOException if a directory has the journals of two stores, without {@code keepCurrent}
   */
  public static RetirementUndo plan(Path directory, boolean keepCurrent) throws IOException {
    RetirementUndo undo = new RetirementUndo(new LinkedHashMap<>(), new ArrayList<>());
    FormerDirectory root = new FormerDirectory(directory);
    for (Path store : FormerDirectory.listed(directory)) {
      if (Files.isDirectory(store)
          && !store.endsWith(JournalBlocker.LINK)
          && !store.getFileName().toString().startsWith("RETIRED-")) {
        undo.add(store, root, keepCurrent);
      }
    }
    undo.add(directory, root, keepCurrent); // last, because its marker stands for all
    return undo;
  }

  private void add(Path store, FormerDirectory root, boolean keepCurrent) throws IOException {
    List<Path> journals = FormerDirectory.journals(store);
    List<Path> retired =
        journals.stream().filter(file -> file.toString().endsWith(SET_ASIDE)).toList();
    List<Path> current = journals.stream().filter(file -> !retired.contains(file)).toList();
    // An interrupted retirement or undo also leaves both kinds. A retirement renames the newest
    // journal last and an undo first, so that one is then current, and matches the copy's mark.
    boolean twoStores =
        !retired.isEmpty()
            && !current.isEmpty()
            && (retired.stream().map(RetirementUndo::original).anyMatch(current::contains)
                || retired.contains(journals.getLast())
                || root.target().isEmpty());
    if (twoStores && !keepCurrent) {
      throw new IOException(
          ("%s holds the journals of two stores: the retired %s, and %s. Nothing was changed. If you"
                  + " copied a current KahaDB over the retired one, add --keep-current. To use the"
                  + " retired store instead, first move the other journals and db.data elsewhere.")
              .formatted(store, names(retired), names(current)));
    }
    for (Path journal : retired.reversed()) {
      renames.put(journal, twoStores ? unusedName(journal) : original(journal));
    }
    for (String name :
        List.of(
            "db-1.log", JournalBlocker.UNFINISHED, JournalBlocker.LINK, JournalBlocker.NOTICE)) {
      Path marker = store.resolve(name);
      if (switch (name) {
        case "db-1.log" -> Files.isDirectory(marker, NOFOLLOW_LINKS);
        case JournalBlocker.LINK -> Files.isSymbolicLink(marker) || JournalBlocker.isBlocked(store);
        default -> Files.exists(marker, NOFOLLOW_LINKS);
      }) {
        markers.add(marker);
      }
    }
  }

  private static String names(List<Path> journals) {
    return UnreadJournals.named(journals.stream().map(Path::getFileName).toList());
  }

  private static Path original(Path retired) {
    return retired.resolveSibling(retired.getFileName().toString().replace(SET_ASIDE, ""));
  }

  /** Neither KahaDB nor a migration reads a file of this name. */
  private static Path unusedName(Path retired) {
    return Stream.iterate(1, number -> number + 1)
        .map(number ->
            retired.resolveSibling(original(retired).getFileName() + ".outdated." + number))
        .filter(name -> !Files.exists(name, NOFOLLOW_LINKS))
        .findFirst()
        .orElseThrow();
  }

  /** KahaDB stays blocked until all journals are back, so an interrupted run can be repeated. */
  public void run() throws IOException {
    for (Map.Entry<Path, Path> rename : renames.entrySet()) {
      if (markers.contains(rename.getValue())) {
        remove(rename.getValue());
      }
      Files.move(rename.getKey(), rename.getValue());
    }
    for (Path store : renames.keySet().stream().map(Path::getParent).distinct().toList()) {
      DurableFiles.sync(store);
    }
    for (Path marker : markers) {
      if (!renames.containsValue(marker)) {
        remove(marker);
      }
    }
  }

  /** Fails on a directory into which something else was put. */
  private static void remove(Path marker) throws IOException {
    if (Files.isDirectory(marker, NOFOLLOW_LINKS)) {
      Files.deleteIfExists(marker.resolve(JournalBlocker.README));
      Files.deleteIfExists(marker.resolve(JournalBlocker.UNUSED));
    }
    if (!marker.toFile().delete()) { // unlike Files.delete, also a read-only file on Windows
      throw new IOException(
          "Cannot delete the marker %s. Check its permissions, move your own files out of it, and run the command again."
              .formatted(marker));
    }
    DurableFiles.sync(marker.getParent());
  }
}
