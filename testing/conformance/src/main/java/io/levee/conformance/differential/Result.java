package io.levee.conformance.differential;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The traces of one scenario on KahaDB and on the store under test. */
record Result(Scenario scenario, Trace reference, Trace candidate) {

  /** Whether there is a difference that is not intended. */
  boolean differs() {
    return firstDifference() < scenario.steps().size() && intended().isEmpty();
  }

  Optional<IntendedDifference> intended() {
    int step = firstDifference();
    return step == scenario.steps().size()
        ? Optional.empty()
        : IntendedDifference.explaining(reference, candidate, step);
  }

  /** The index of the first step that differs, or the number of steps. */
  int firstDifference() {
    int step = 0;
    while (step < scenario.steps().size()
        && reference.at(step).equals(candidate.at(step))
        && !reference.abortedIn(step)) {
      step++;
    }
    return step;
  }

  /** The steps up to the first difference, with their observations. */
  String report() {
    List<String> lines = new ArrayList<>();
    int last = firstDifference();
    lines.add(
        "Seed "
            + scenario.seed()
            + " differs at step "
            + last
            + ". Settings: "
            + scenario.settings());
    for (int i = 0; i < scenario.clients().size(); i++) {
      lines.add("  client" + i + ": " + scenario.clients().get(i));
    }
    for (int step = 0; step <= last; step++) {
      lines.add("  " + step + ". " + scenario.steps().get(step));
      addObservations(lines, reference.at(step), candidate.at(step));
    }
    lines.add("  Notes, KahaDB: " + reference.notesAt(last));
    lines.add("  Notes, candidate: " + candidate.notesAt(last));
    lines.add(
        "Repeat with: scripts/differential --seed " + scenario.seed() + " --count 1 --shrink");
    return String.join("\n", lines);
  }

  private static void addObservations(List<String> lines, List<String> left, List<String> right) {
    int shorter = Math.min(left.size(), right.size());
    int head = 0;
    while (head < shorter && left.get(head).equals(right.get(head))) {
      head++;
    }
    int tail = 0;
    while (head + tail < shorter
        && left.get(left.size() - 1 - tail).equals(right.get(right.size() - 1 - tail))) {
      tail++;
    }
    left.subList(0, head).forEach(line -> lines.add("      both:      " + line));
    left.subList(head, left.size() - tail).forEach(line -> lines.add("    - KahaDB:    " + line));
    right.subList(head, right.size() - tail).forEach(line -> lines.add("    + candidate: " + line));
    left.subList(left.size() - tail, left.size())
        .forEach(line -> lines.add("      both:      " + line));
  }
}
