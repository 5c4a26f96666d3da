package io.levee.faults.cluster.load;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** The sends and acknowledgements of all clients, each in its client's order. Thread-safe. */
final class History {

  /** Messages that must take effect together: one plain send, or one transaction. */
  record Operation(List<Item> items, Outcome outcome, Instant time) {
    Operation(List<Item> items, Outcome outcome) {
      this(List.copyOf(items), outcome, Instant.now());
    }
  }

  private final List<Operation> sends = new ArrayList<>();
  private final List<Operation> receipts = new ArrayList<>();

  /** Records a send as in doubt before it is made. Returns the number for {@link #endSend}. */
  synchronized int beginSend(List<Item> items) {
    sends.add(new Operation(items, Outcome.IN_DOUBT));
    return sends.size() - 1;
  }

  synchronized void endSend(int number, Outcome outcome) {
    sends.set(number, new Operation(sends.get(number).items(), outcome));
  }

  /** Records a consumer's transaction after its commit has returned or failed. */
  synchronized void received(List<Item> items, Outcome outcome) {
    receipts.add(new Operation(items, outcome));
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

  synchronized Oracle oracle() {
    return new Oracle(List.copyOf(sends), List.copyOf(receipts));
  }
}
