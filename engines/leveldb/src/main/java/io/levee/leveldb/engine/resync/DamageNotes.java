package io.levee.leveldb.engine.resync;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Collects sentences about damaged files: a few for each file, and each only once. */
public final class DamageNotes {

  private static final int MAX_PER_FILE = 5;

  private final Map<String, Set<String>> byFile = new TreeMap<>();

  /** Notes a fault. {@code predicate} continues a sentence that begins with the file's name. */
  public synchronized void add(Path file, String predicate) {
    String name = file.getFileName().toString();
    Set<String> notes = byFile.computeIfAbsent(name, _ -> new LinkedHashSet<>());
    String note = name + " " + predicate + ".";
    if (!notes.contains(note)) {
      notes.add(notes.size() < MAX_PER_FILE ? note : name + " has more damage.");
    }
  }

  /** As {@link #add}, unless the file has a note already. */
  public synchronized void addIfFirst(Path file, String predicate) {
    if (!byFile.containsKey(file.getFileName().toString())) {
      add(file, predicate);
    }
  }

  /** The sentences, ordered by file name. */
  public synchronized List<String> sentences() {
    List<String> all = new ArrayList<>();
    byFile.values().forEach(all::addAll);
    return all;
  }
}
