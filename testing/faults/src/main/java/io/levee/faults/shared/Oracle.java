package io.levee.faults.shared;

import io.levee.faults.shared.Finding.Kind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Compares what an owner confirmed with what its successor found. The order of their reports does
 * not matter: whenever a former owner confirms a commit, its successor must have read it. An
 * operation that was tried and not confirmed may have either outcome.
 */
final class Oracle {

  private static final int EXAMPLES = 5;

  private Oracle() {}

  /** The former owner must have ended, and the successor must have reported its messages. */
  static List<Finding> compare(History former, History successor) {
    Set<String> found = new LinkedHashSet<>(successor.all(Report.FOUND));
    List<String> acknowledged = former.all(Report.ACKNOWLEDGED);

    Set<String> lost = new LinkedHashSet<>(former.all(Report.FOUND));
    lost.addAll(former.all(Report.SENT));
    former.all(Report.ACKNOWLEDGING).forEach(lost::remove);
    lost.removeAll(found);

    Set<String> resurrected = repeated(acknowledged);
    acknowledged.stream().filter(found::contains).forEach(resurrected::add);

    Set<String> unexpected = new LinkedHashSet<>(found);
    unexpected.addAll(acknowledged);
    former.all(Report.FOUND).forEach(unexpected::remove);
    former.all(Report.SENDING).forEach(unexpected::remove);

    List<String> deadLettered = new ArrayList<>(successor.all(Report.DEAD_LETTERED));
    former.all(Report.DEAD_LETTERED).forEach(deadLettered::remove);

    List<Finding> findings = new ArrayList<>();
    add(findings, Kind.LOST, lost);
    add(findings, Kind.RESURRECTED, resurrected);
    add(findings, Kind.UNEXPECTED, unexpected);
    add(findings, Kind.DUPLICATED, repeated(successor.all(Report.FOUND)));
    add(findings, Kind.DAMAGED, successor.all(Report.DAMAGED));
    add(findings, Kind.DEAD_LETTERED, deadLettered);
    return findings;
  }

  private static Set<String> repeated(List<String> ids) {
    Set<String> seen = new HashSet<>();
    Set<String> repeated = new LinkedHashSet<>();
    for (String id : ids) {
      if (!seen.add(id)) {
        repeated.add(id);
      }
    }
    return repeated;
  }

  private static void add(List<Finding> findings, Kind kind, Collection<String> ids) {
    if (!ids.isEmpty()) {
      String examples = String.join(" ", ids.stream().limit(EXAMPLES).toList());
      findings.add(new Finding(kind, ids.size(), examples + (ids.size() > EXAMPLES ? " ..." : "")));
    }
  }
}
