package io.levee.faults.cluster.exactlyonce;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * The result of a run.
 *
 * @param orders the number of confirmed orders
 * @param stuck describes the clients that made no progress
 */
record Result(
    Counts counts, long orders, List<Finding> findings, Set<String> inDoubt, List<String> stuck) {

  /** Describes everything that fails the run. */
  List<String> violations() {
    List<String> violations = new ArrayList<>(stuck);
    inDoubt.forEach(branch -> violations.add("in doubt " + branch));
    findings.forEach(finding -> violations.add(finding.toString()));
    return violations;
  }

  /** Returns the number of orders with each kind of finding, as one line. */
  String verdict() {
    return verdict(orders, findings, inDoubt) + " stuck=" + stuck.size();
  }

  static String verdict(long orders, List<Finding> findings, Set<String> inDoubt) {
    StringBuilder line = new StringBuilder("orders=" + orders);
    for (Finding.Kind kind : Finding.Kind.values()) {
      long count =
          findings.stream()
              .filter(finding -> finding.kind() == kind)
              .mapToLong(Finding::order)
              .distinct()
              .count();
      line.append(' ').append(kind.label()).append('=').append(count);
    }
    return line + " in-doubt=" + inDoubt.size();
  }
}
