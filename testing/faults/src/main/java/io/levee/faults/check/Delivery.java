package io.levee.faults.check;

import io.levee.faults.harness.Check;
import io.levee.faults.harness.Fault;
import io.levee.faults.harness.Run;
import io.levee.faults.harness.Run.Tally;
import io.levee.faults.history.Event;
import io.levee.faults.history.Finding;
import io.levee.faults.history.History;
import io.levee.faults.history.Item;
import io.levee.faults.history.Operation;
import io.levee.faults.history.Rule;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Requires that each transaction took effect as its client was told, and else wholly or not at all,
 * and that each item was then consumed exactly once. A queue's {@link Rule}s can change that.
 *
 * <p>A transaction with an unknown outcome took effect if anything that it sent has arrived. If it
 * sent nothing, it took effect for each item that no other transaction has consumed or received
 * later.
 */
public final class Delivery {
  /** The check for a campaign's row. */
  public static final Check<Object> CHECK =
      new Check<>() {
        @Override
        public void afterRound(Run run, Object topology) {
          report(run.history(), new Delivery(run.history()).violationsSoFar());
        }

        @Override
        public void atEnd(Run run, Object topology) {
          Delivery delivery = new Delivery(run.history());
          report(run.history(), delivery.violations());
          delivery.count(run.tally());
        }
      };

  /** One item that breaks a promise. */
  public record Violation(Finding finding, Item item, String reason) {}

  private record Source(String queue, String producer) {}

  private static final int TRACED = 20;

  private final List<Operation> operations;
  private final Set<String> ordered;
  private final Set<String> mayRepeat;
  private final Set<String> mayVanish;

  /** The transactions that received each item, oldest first, once for each time. */
  private final Map<Item, List<Operation>> receipts = new LinkedHashMap<>();

  private final List<Violation> found = new ArrayList<>();

  /** Reads the history so far. */
  public Delivery(History history) {
    this(history.operations(), history::queues);
  }

  /** {@code queues} returns those that have a rule. */
  public Delivery(List<Operation> operations, Function<Rule, Set<String>> queues) {
    this.operations = operations;
    ordered = queues.apply(Rule.ORDERED);
    mayRepeat = queues.apply(Rule.AT_LEAST_ONCE);
    mayVanish = queues.apply(Rule.AT_MOST_ONCE);
    for (Operation operation : operations) {
      operation
          .receives()
          .forEach(
              item -> receipts.computeIfAbsent(item, first -> new ArrayList<>(1)).add(operation));
    }
  }

  /** Writes the first violations of each kind to the history, each with the trace of its item. */
  public static void report(History history, List<Violation> violations) {
    Map<Finding, List<Violation>> byKind = new EnumMap<>(Finding.class);
    violations.forEach(
        each -> byKind.computeIfAbsent(each.finding(), kind -> new ArrayList<>()).add(each));
    byKind.forEach((kind, all) -> {
      history.report(kind, all.get(0).reason(), all.stream().map(Violation::item).toList());
      for (Violation each : all.subList(0, Math.min(TRACED, all.size()))) {
        history.note("trace of " + each.item() + ": " + each.reason());
        history.trace(each.item()).forEach(line -> history.note("  " + line));
      }
    });
  }

  /** Returns the violations that no later entry can undo. */
  public List<Violation> violationsSoFar() {
    found.clear();
    findPhantoms();
    receipts.forEach(this::findRepeats);
    return List.copyOf(found);
  }

  /** Returns all violations, once the clients have stopped and every queue is empty. */
  public List<Violation> violations() {
    violationsSoFar();
    operations.forEach(this::findLosses);
    operations.forEach(this::findPartialAcknowledgement);
    findReordering();
    return List.copyOf(found);
  }

  private void findPhantoms() {
    Set<Item> unexplained = new LinkedHashSet<>(receipts.keySet());
    operations.stream()
        .filter(each -> !each.isRolledBack())
        .forEach(each -> each.sends().forEach(unexplained::remove));
    unexplained.forEach(
        item -> found.add(new Violation(Finding.PHANTOM, item, "never sent, or rolled back")));
  }

  private void findRepeats(Item item, List<Operation> all) {
    if (all.size() == 1 || mayRepeat.contains(item.queue())) {
      return;
    }
    if (all.stream().filter(this::tookEffect).count() > 1) {
      found.add(new Violation(Finding.DOUBLED, item, "consumed twice"));
    } else if (ordered.contains(item.queue())
        && all.subList(0, all.size() - 1).stream().anyMatch(this::tookEffect)) {
      found.add(new Violation(Finding.DOUBLED, item, "redelivered after its acknowledgement"));
    }
  }

  private void findLosses(Operation send) {
    if (!tookEffect(send)) {
      return;
    }
    for (Item item : send.sends()) {
      if (consumer(item).isEmpty() && !mayVanish.contains(item.queue())) {
        boolean lost = send.isCommitted() || receipts.containsKey(item);
        found.add(
            lost
                ? new Violation(Finding.LOST, item, "never consumed")
                : new Violation(
                    Finding.TORN, item, "missing, but another part of its transaction arrived"));
      }
    }
  }

  private void findPartialAcknowledgement(Operation receipt) {
    if (isOpen(receipt)) {
      List<Item> items =
          receipt.receives().stream().filter(item -> !mayRepeat.contains(item.queue())).toList();
      List<Item> again = items.stream().filter(item -> !isConsumedBy(receipt, item)).toList();
      // With competing consumers, another unknown outcome may explain the others.
      boolean consumed =
          items.stream()
              .filter(item -> !mayVanish.contains(item.queue()) && isConsumedBy(receipt, item))
              .anyMatch(item ->
                  ordered.contains(item.queue())
                      || receipts.get(item).stream().filter(this::isOpen).count() == 1);
      if (consumed && !again.isEmpty()) {
        found.add(
            new Violation(
                Finding.TORN, again.get(0), "came again, but others of its transaction did not"));
      }
    }
  }

  private void findReordering() {
    Map<Source, Item> newest = new HashMap<>();
    for (Operation receipt : operations) {
      for (Item item : receipt.receives()) {
        if (ordered.contains(item.queue()) && isConsumedBy(receipt, item)) {
          Source source = new Source(item.queue(), item.producer());
          Item before = newest.get(source);
          if (before != null && before.sequence() > item.sequence()) {
            found.add(new Violation(Finding.OUT_OF_ORDER, item, "consumed after " + before));
          } else {
            newest.put(source, item);
          }
        }
      }
    }
  }

  private boolean tookEffect(Operation operation) {
    return operation.isCommitted()
        || (!operation.isRolledBack()
            && operation.sends().stream().anyMatch(receipts::containsKey));
  }

  /** Whether only later deliveries can tell its outcome. */
  private boolean isOpen(Operation operation) {
    return operation.outcome() == Event.UNKNOWN && operation.sends().isEmpty();
  }

  private Optional<Operation> consumer(Item item) {
    List<Operation> all = receipts.getOrDefault(item, List.of());
    // A competing consumer can get a stale copy after the acknowledgement. A lone one cannot.
    List<Operation> candidates =
        ordered.contains(item.queue()) && !all.isEmpty()
            ? all.subList(all.size() - 1, all.size())
            : all;
    return all.stream()
        .filter(this::tookEffect)
        .findFirst()
        .or(() -> candidates.stream().filter(this::isOpen).reduce((earlier, later) -> later));
  }

  private boolean isConsumedBy(Operation receipt, Item item) {
    return consumer(item).filter(consumer -> consumer.id().equals(receipt.id())).isPresent();
  }

  /** Adds the transactions by outcome, and the items. */
  public void count(Tally tally) {
    for (Operation each : operations) {
      boolean applied =
          tookEffect(each) || each.receives().stream().anyMatch(item -> isConsumedBy(each, item));
      String unknown = applied ? "unknown-applied" : "unknown-not-applied";
      tally.add(
          "transactions",
          each.outcome() == Event.UNKNOWN ? unknown : Fault.label(each.outcome()),
          1);
    }
    tally.add("messages", "received", receipts.size());
    receipts.forEach((item, all) ->
        tally.add(
            "messages",
            "consumed-again",
            Math.max(0, all.stream().filter(this::tookEffect).count() - 1)));
  }
}
