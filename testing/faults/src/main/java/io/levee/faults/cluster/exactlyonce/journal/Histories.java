package io.levee.faults.cluster.exactlyonce.journal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Extracts the entries of single orders from the journal. */
public final class Histories {

  private Histories() {}

  /**
   * Returns a section for each order: the entries of its transactions, and the faults from the last
   * one before them.
   */
  public static List<String> of(Collection<Long> orders, Path journal) throws IOException {
    List<Entry> entries;
    try (Stream<String> lines = Files.lines(journal)) {
      entries = lines.map(Entry::parse).toList();
    }
    List<String> lines = new ArrayList<>();
    for (long order : orders) {
      lines.add("== order " + order);
      history(order, entries).forEach(entry -> lines.add(entry.toString()));
    }
    return lines;
  }

  private static List<Entry> history(long order, List<Entry> entries) {
    Set<String> transactions = new HashSet<>();
    for (Entry entry : entries) {
      if (entry.event() == Event.RECEIVED && Long.parseLong(entry.detail()) == order) {
        transactions.add(entry.transaction());
      }
    }
    List<Entry> history = new ArrayList<>();
    List<Entry> faults = new ArrayList<>();
    for (Entry entry : entries) {
      if (entry.event() == Event.FAULT) {
        if (history.isEmpty()) {
          faults.clear();
        }
        faults.add(entry);
      } else if (transactions.contains(entry.transaction())) {
        history.addAll(faults);
        faults.clear();
        history.add(entry);
      }
    }
    return history;
  }
}
