package io.levee.faults.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Counts what the rounds really did, so that a campaign cannot pass by testing nothing. */
public final class Tally {
  private final Map<String, Map<String, Long>> groups = new TreeMap<>();

  public synchronized void add(String group, Object what, long count) {
    groups.computeIfAbsent(group, name -> new TreeMap<>()).merge(what.toString(), count, Long::sum);
  }

  /** Keeps the highest value instead of the sum. */
  public synchronized void max(String group, Object what, long value) {
    groups.computeIfAbsent(group, name -> new TreeMap<>()).merge(what.toString(), value, Math::max);
  }

  public synchronized long get(String group, Object what) {
    return groups.getOrDefault(group, Map.of()).getOrDefault(what.toString(), 0L);
  }

  synchronized boolean has(String group) {
    return groups.containsKey(group);
  }

  /** Writes the counts for {@link #addAll} in another process. */
  public synchronized void write(Path file) throws IOException {
    List<String> lines = new ArrayList<>();
    groups.forEach((group, counts) ->
        counts.forEach((what, count) -> lines.add(group + "\t" + what + "\t" + count)));
    Files.write(file, lines);
  }

  public void addAll(Path file) throws IOException {
    for (String line : Files.readAllLines(file)) {
      String[] fields = line.split("\t", 3);
      add(fields[0], fields[1], Long.parseLong(fields[2]));
    }
  }

  /** Returns a line for each group. */
  @Override
  public synchronized String toString() {
    StringBuilder text = new StringBuilder();
    groups.forEach((group, counts) ->
        text.append("  " + group + ": " + counts.toString().replaceAll("[{},]", "") + "\n"));
    return text.toString();
  }
}
