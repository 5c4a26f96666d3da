package io.levee.faults.swarm;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Counts what the seeds really did, so that a campaign cannot pass by testing nothing. */
final class Tally {

  private final Map<String, Map<String, Integer>> groups = new TreeMap<>();

  synchronized void count(String group, Object what) {
    groups.computeIfAbsent(group, name -> new TreeMap<>()).merge(what.toString(), 1, Integer::sum);
  }

  synchronized List<String> lines() {
    return groups.entrySet().stream()
        .map(group -> "  " + group.getKey() + ": " + group.getValue())
        .map(line -> line.replaceAll("[{},]", ""))
        .toList();
  }
}
