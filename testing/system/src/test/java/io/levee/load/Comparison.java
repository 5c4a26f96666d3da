package io.levee.load;

import io.levee.load.Scenario.Work;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Finds where the reference did better than the candidate. Both map a step to its outcomes. */
record Comparison(Map<Integer, List<Outcome>> reference, Map<Integer, List<Outcome>> candidate) {

  private static final int ITEMS_SHOWN = 4;

  enum Fault {
    DIED,
    INCOMPLETE,
    LOST,
    DUPLICATED,
    COUNT,
    ORDER
  }

  record Finding(int step, int item, Fault fault) {}

  List<Finding> findings() {
    List<Finding> findings = new ArrayList<>();
    candidate.forEach((step, outcomes) -> {
      for (int item = 0; reference.containsKey(step) && item < outcomes.size(); item++) {
        for (Fault fault : Fault.values()) {
          if (has(fault, step, reference.get(step).get(item), outcomes.get(item))) {
            findings.add(new Finding(step, item, fault));
          }
        }
      }
    });
    return findings;
  }

  private boolean has(Fault fault, int step, Outcome expected, Outcome actual) {
    boolean bothCompleted = expected.completed && actual.completed;
    return switch (fault) {
      // Timing decides in which of two adjacent steps a full heap ends the broker.
      case DIED -> actual.brokerDied && !referenceDied(step) && !referenceDied(step + 1);
      case INCOMPLETE ->
          (expected.completed || actual.promised) && !actual.completed && !actual.brokerDied;
      case LOST -> actual.lost > 0 && expected.lost == 0;
      case DUPLICATED -> actual.duplicated > 0 && expected.duplicated == 0;
      case COUNT -> actual.miscounted && !expected.miscounted;
      case ORDER ->
          actual.promised
              ? actual.producerInversions > 0 || actual.groupInversions > 0
              : bothCompleted
                  && (worse(expected.producerInversions, actual.producerInversions, 0)
                      || worse(expected.groupInversions, actual.groupInversions, 0)
                      || worse(
                          expected.priorityInversions,
                          actual.priorityInversions,
                          actual.priorityTolerance));
    };
  }

  private boolean referenceDied(int step) {
    return reference.getOrDefault(step, List.of()).stream().anyMatch(item -> item.brokerDied);
  }

  /** Where the reference has inversions, their number varies between its runs. */
  private static boolean worse(int expected, int actual, int tolerance) {
    return expected != Outcome.NOT_COMPARED && actual > expected + expected / 2 + tolerance;
  }

  /** Lists the steps with both outcomes. Of a long step it shows the first items and findings. */
  String describe(Scenario scenario, List<Finding> findings) {
    StringBuilder text = new StringBuilder();
    for (int step = 0; step < scenario.steps().size(); step++) {
      List<Work> items = scenario.steps().get(step);
      text.append("  step %d, %d item(s)%n".formatted(step, items.size()));
      int marked = 0;
      for (int item = 0; item < items.size(); item++) {
        List<Fault> faults = faults(findings, step, item);
        if (item < ITEMS_SHOWN || (!faults.isEmpty() && marked++ < ITEMS_SHOWN)) {
          text.append(
              "    %s%s%n        reference: %s%n        candidate: %s%n"
                  .formatted(
                      faults.isEmpty() ? "" : ">>> " + faults + " ",
                      items.get(item).toString().replace("=" + Scenario.ALL, "=all"),
                      outcome(reference, step, item),
                      outcome(candidate, step, item)));
        }
      }
    }
    return text.toString();
  }

  private static List<Fault> faults(List<Finding> findings, int step, int item) {
    return Stream.of(Fault.values())
        .filter(fault -> findings.contains(new Finding(step, item, fault)))
        .toList();
  }

  private static String outcome(Map<Integer, List<Outcome>> run, int step, int item) {
    return run.containsKey(step) ? run.get(step).get(item).toString() : "skipped";
  }
}
