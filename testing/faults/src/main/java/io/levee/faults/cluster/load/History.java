package io.levee.faults.cluster.load;

import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The sends and acknowledgements of all clients, each in its client's order. Thread-safe. */
final class History {

  /**
   * Messages that must take effect together: one plain send, or one transaction.
   *
   * @param time when the outcome was recorded
   */
  record Operation(List<Item> items, Outcome outcome, Instant began, Instant time) {
    Operation(List<Item> items, Outcome outcome) {
      this(List.copyOf(items), outcome, Instant.now(), Instant.now());
    }

    Operation ended(Outcome result) {
      return new Operation(items, result, began, Instant.now());
    }
  }

  private final List<Operation> sends = new ArrayList<>();
  private final List<Operation> receipts = new ArrayList<>();
  private final Map<Route, Operation> committing = new EnumMap<>(Route.class);

  /** Records a send as in doubt before it is made. Returns the number for {@link #endSend}. */
  synchronized int beginSend(List<Item> items) {
    sends.add(new Operation(items, Outcome.IN_DOUBT));
    return sends.size() - 1;
  }

  synchronized void endSend(int number, Outcome outcome) {
    sends.set(number, sends.get(number).ended(outcome));
  }

  /** Notes that a consumer is about to commit {@code items}, which are of one route. */
  synchronized void beginReceipt(List<Item> items) {
    committing.put(items.get(0).route(), new Operation(items, Outcome.IN_DOUBT));
  }

  /** Records a consumer's transaction after its commit has returned or failed. */
  synchronized void received(List<Item> items, Outcome outcome) {
    Operation begun = committing.remove(items.get(0).route());
    receipts.add(begun == null ? new Operation(items, outcome) : begun.ended(outcome));
  }

  /** Describes each operation on {@code item}, one to a line, for comparison with the logs. */
  synchronized String trace(Item item) {
    return trace("sent", sends, item) + trace("received", receipts, item);
  }

  private static String trace(String verb, List<Operation> operations, Item item) {
    return operations.stream()
        .filter(operation -> operation.items().contains(item))
        .map(each -> "\n  %s %s %s %s".formatted(each.time(), verb, each.outcome(), each.items()))
        .collect(Collectors.joining());
  }

  /** Includes the consumers' commits that have not returned yet. */
  synchronized RestoreOracle restoreOracle() {
    List<Operation> all = new ArrayList<>(receipts);
    all.addAll(committing.values());
    return new RestoreOracle(List.copyOf(sends), all);
  }

  synchronized Oracle oracle() {
    return new Oracle(List.copyOf(sends), List.copyOf(receipts));
  }
}
