package io.levee.faults.cluster.load;

import io.levee.faults.cluster.load.History.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Checks a {@link History}. A message counts as consumed by the last transaction that received it,
 * unless that was rolled back.
 */
final class Oracle {

  enum Kind {
    /** A confirmed send, or a message whose receipt was rolled back, was never consumed. */
    LOST,
    /** A confirmed transaction received a message twice. */
    DUPLICATED,
    /**
     * A message came again after a confirmed commit: it was stored twice, or the ack was undone.
     */
    REDELIVERED_AFTER_ACK,
    /** A message was consumed after a later one of its producer. */
    OUT_OF_ORDER,
    /** A message was received that was never sent there, or whose send was rolled back. */
    PHANTOM,
    /** Only some messages of an in-doubt send arrived. */
    PARTIAL_SEND,
    /** Only some messages of an in-doubt acknowledgement came again. */
    PARTIAL_ACK
  }

  record Violation(Kind kind, List<Item> items) {
    @Override
    public String toString() {
      return kind + " " + items;
    }
  }

  private record Source(Route route, String producer) {}

  private final List<Operation> sends;
  private final List<Operation> receipts;
  private final Map<Item, Integer> lastReceipt = new HashMap<>();

  Oracle(List<Operation> sends, List<Operation> receipts) {
    this.sends = sends;
    this.receipts = receipts;
    for (int number = 0; number < receipts.size(); number++) {
      for (Item item : receipts.get(number).items()) {
        lastReceipt.put(item, number);
      }
    }
  }

  /** The violations that no later event can undo. */
  List<Violation> violationsSoFar() {
    List<Violation> found = new ArrayList<>();
    findPhantoms(found);
    findRepeats(found);
    return found;
  }

  /** All violations, once the producers have stopped and every route is empty. */
  List<Violation> violations() {
    List<Violation> found = violationsSoFar();
    findLosses(found);
    findPartialAcks(found);
    findReordering(found);
    return found;
  }

  private void findPhantoms(List<Violation> found) {
    Set<Item> unexplained = new HashSet<>(lastReceipt.keySet());
    for (Operation send : sends) {
      if (send.outcome() != Outcome.ROLLED_BACK) {
        send.items().forEach(unexplained::remove);
      }
    }
    unexplained.forEach(item -> found.add(new Violation(Kind.PHANTOM, List.of(item))));
  }

  private void findRepeats(List<Violation> found) {
    for (int number = 0; number < receipts.size(); number++) {
      if (receipts.get(number).outcome() == Outcome.CONFIRMED) {
        Set<Item> seen = new HashSet<>();
        for (Item item : receipts.get(number).items()) {
          if (!seen.add(item)) {
            found.add(new Violation(Kind.DUPLICATED, List.of(item)));
          } else if (lastReceipt.get(item) > number) {
            found.add(new Violation(Kind.REDELIVERED_AFTER_ACK, List.of(item)));
          }
        }
      }
    }
  }

  private void findLosses(List<Violation> found) {
    for (Operation send : sends) {
      List<Item> missing = send.items().stream().filter(item -> !isConsumed(item)).toList();
      if (missing.isEmpty() || send.outcome() == Outcome.ROLLED_BACK) {
        continue;
      }
      if (send.outcome() == Outcome.CONFIRMED
          || missing.stream().anyMatch(lastReceipt::containsKey)) {
        found.add(new Violation(Kind.LOST, missing));
      } else if (missing.size() < send.items().size()) {
        found.add(new Violation(Kind.PARTIAL_SEND, missing));
      }
    }
  }

  private void findPartialAcks(List<Violation> found) {
    for (int number = 0; number < receipts.size(); number++) {
      Operation receipt = receipts.get(number);
      int consumed = consumedBy(number).size();
      if (receipt.outcome() == Outcome.IN_DOUBT
          && consumed > 0
          && consumed < Set.copyOf(receipt.items()).size()) {
        found.add(new Violation(Kind.PARTIAL_ACK, receipt.items()));
      }
    }
  }

  private void findReordering(List<Violation> found) {
    Map<Source, Item> newest = new HashMap<>();
    for (int number = 0; number < receipts.size(); number++) {
      for (Item item : consumedBy(number)) {
        Source source = new Source(item.route(), item.producer());
        Item before = newest.get(source);
        if (before != null && before.sequence() > item.sequence()) {
          found.add(new Violation(Kind.OUT_OF_ORDER, List.of(before, item)));
        } else {
          newest.put(source, item);
        }
      }
    }
  }

  private List<Item> consumedBy(int number) {
    return receipts.get(number).items().stream()
        .filter(item -> lastReceipt.get(item) == number && isConsumed(item))
        .distinct()
        .toList();
  }

  private boolean isConsumed(Item item) {
    Integer number = lastReceipt.get(item);
    return number != null && receipts.get(number).outcome() != Outcome.ROLLED_BACK;
  }

  /** Counts sends and consumer commits. An in-doubt one is "applied" if it took effect. */
  String counts() {
    long appliedSends =
        with(Outcome.IN_DOUBT, sends).stream().filter(s -> isConsumed(s.items().get(0))).count();
    long appliedAcks =
        IntStream.range(0, receipts.size())
            .filter(n -> receipts.get(n).outcome() == Outcome.IN_DOUBT && !consumedBy(n).isEmpty())
            .count();
    return "sends=%d sends-in-doubt=%d (%d applied) acks=%d acks-in-doubt=%d (%d applied) deliveries=%d"
        .formatted(
            with(Outcome.CONFIRMED, sends).size(),
            with(Outcome.IN_DOUBT, sends).size(),
            appliedSends,
            with(Outcome.CONFIRMED, receipts).size(),
            with(Outcome.IN_DOUBT, receipts).size(),
            appliedAcks,
            lastReceipt.size());
  }

  private static List<Operation> with(Outcome outcome, List<Operation> operations) {
    return operations.stream().filter(operation -> operation.outcome() == outcome).toList();
  }
}
