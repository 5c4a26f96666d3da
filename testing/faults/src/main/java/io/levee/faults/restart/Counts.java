package io.levee.faults.restart;

import io.levee.faults.history.History;
import io.levee.faults.history.Item;
import io.levee.faults.history.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The messages of a history, as {@code levee perf broker-restarts} prints them.
 *
 * @param sent sends that the broker confirmed
 * @param received in a confirmed commit
 * @param inDoubt received only in commits that were not confirmed
 * @param receivedTwice further deliveries in confirmed commits
 * @param lost sent and never received
 */
public record Counts(long sent, long received, long inDoubt, long receivedTwice, long lost) {

  static Counts of(History history) {
    List<Item> sent = new ArrayList<>();
    Map<Item, Integer> commits = new HashMap<>();
    for (Operation each : history.operations()) {
      sent.addAll(each.isCommitted() ? each.sends() : List.of());
      each.receives()
          .forEach(item -> commits.merge(item, each.isCommitted() ? 1 : 0, Integer::sum));
    }
    long received = commits.values().stream().filter(count -> count > 0).count();
    return new Counts(
        sent.size(),
        received,
        commits.size() - received,
        commits.values().stream().mapToLong(Integer::longValue).sum() - received,
        sent.stream().filter(item -> !commits.containsKey(item)).count());
  }
}
