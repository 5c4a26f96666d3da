package io.levee.faults.cluster.swarm;

import java.io.PrintStream;
import java.util.EnumMap;
import java.util.Map;
import java.util.TreeMap;

/** The counts of a run. */
final class Tally {

  private final Map<DiskFault, Integer> rounds = new EnumMap<>(DiskFault.class);
  private final Map<DiskFault, Integer> heals = new EnumMap<>(DiskFault.class);
  private final Map<String, Integer> events = new TreeMap<>();

  void add(String event, int count) {
    events.merge(event, count, Integer::sum);
  }

  int count(String event) {
    return events.getOrDefault(event, 0);
  }

  void addRound(Plan plan, int healed) {
    rounds.merge(plan.disk(), 1, Integer::sum);
    heals.merge(plan.disk(), healed, Integer::sum);
    add("heals", healed);
    plan.labels().stream().skip(1).forEach(label -> add(label, 1));
  }

  void printDiskFaults(PrintStream out) {
    out.printf("  %-20s %6s %6s%n", "disk fault", "rounds", "heals");
    rounds.forEach(
        (fault, count) ->
            out.printf("  %-20s %6d %6d%n", Plan.label(fault), count, heals.get(fault)));
  }

  @Override
  public String toString() {
    return events.toString();
  }
}
